package dev.dcore.sim.loading;

import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.threads.PreemptionHooks.Hook;
import dev.dcore.sim.threads.patching.Exemption;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Selects the *preemption points* of a program: the instructions before which the simulator may
/// switch threads.
///
/// For each instruction, this class chooses a *hook*: a call into the simulator that [Preemptible]
/// inserts into the bytecode. `Hook.POINT` is a plain preemption point. Other hooks decide at run
/// time whether to preempt, or let the simulator track monitors and references.
///
/// @param preemption which kinds of instructions get preemption points
/// @param outlines the members and supertypes of the program's classes
/// @param isOwnCode whether the class is the user's own, so that contended fields are points too
record Points(Preemption preemption, Outlines outlines, boolean isOwnCode) {
  private static final String CONCURRENT = "java/util/concurrent/";

  /// Classes of `java.util.concurrent` that threads do not communicate through.
  private static final Pattern UNSHARED =
      Pattern.compile(".*/(TimeUnit|ThreadLocalRandom|Executors|\\w+Exception)");

  /// Other JDK classes that threads communicate through.
  private static final Pattern SHARED =
      Pattern.compile(
          "java/(lang/invoke/VarHandle|util/(Vector|Stack|Hashtable|Properties|Timer)|net/\\w*Socket"
              + "|nio/channels/(\\w*Channel|Selector|SelectionKey))");

  /// Threads also communicate through files. No other thread runs during a file operation, so only
  /// a point can let one in between two of them.
  private static final Pattern FILES =
      Pattern.compile(
          "java/(nio/file/Files|io/(File(\\w+Stream|Reader|Writer)?|RandomAccessFile))");

  private static final Pattern UNSAFE_ATOMICS =
      Pattern.compile("compareAnd.*|getAnd.*|putOrdered.*|.*Volatile");

  private static final List<String> THREAD_SYNC_METHODS =
      List.of("start", "join", "interrupt", "interrupted", "isInterrupted", "isAlive");

  private static final Pattern COLLECTION =
      Pattern.compile("java/util/\\w*(Collection|List|Set|Map|Queue|Deque|Iterator)");

  /// The JDK types whose methods may acquire a monitor internally.
  private static final Pattern LOCKING =
      Pattern.compile(
          "java/(lang/StringBuffer|util/(Collection|List|(Sorted|Navigable)?(Set|Map)|Vector|Stack"
              + "|Hashtable|Properties|concurrent/Concurrent(Map|HashMap.*)))");

  private static final Pattern UPDATES =
      Pattern.compile("(add|put|set|remove|retain|replace|compute|merge|clear|load).*");

  /// The calls that read the wall clock, each as its class, name and descriptor.
  private static final Pattern WALL_CLOCK =
      Pattern.compile(
          "java/(lang/System\\.currentTimeMillis|time/(\\w+\\.now|(Clock|InstantSource)\\.(instant|millis))"
              + "|util/(Date\\.<init>\\(\\)|Calendar\\.getInstance))");

  Points(Preemption preemption, Outlines outlines) {
    this(preemption, outlines, false);
  }

  /// Returns the name under which the class is exempt from preemption, or null if it is not.
  @Nullable String exemptionOf(String type) {
    return Exemption.NO_POINTS.find(
        type.replace('/', '.'), each -> outlines.has(each.replace('.', '/')));
  }

  /// Returns the rules that apply inside the named class. An exempt class gets no preemption
  /// points.
  Points within(String type) {
    return exemptionOf(type) != null ? new Points(Preemption.NONE, outlines) : this;
  }

  /// Returns whether preemption is disabled, so that no instruction is a preemption point.
  boolean isEmpty() {
    return preemption == Preemption.NONE;
  }

  static boolean entersMonitor(CodeElement element) {
    return element instanceof MonitorInstruction it && it.opcode() == Opcode.MONITORENTER;
  }

  /// Returns the hook to insert before the instruction, or null if it needs none.
  @Nullable Hook before(CodeElement element) {
    if (entersMonitor(element)) {
      return isEmpty() ? Hook.ENTER : Hook.MONITOR;
    } else if (isEmpty()) {
      return element instanceof InvokeInstruction call ? ifReference(call) : null;
    }
    boolean fields = preemption == Preemption.FIELDS;
    return switch (element) {
      case FieldInstruction field ->
          beforeField(field.owner().asInternalName(), field.name().stringValue());
      case ArrayLoadInstruction _, ArrayStoreInstruction _ -> pointIf(fields);
      case InvokeInstruction call -> beforeCall(call);
      default -> null;
    };
  }

  /// If the instruction is a point only while threads contend for what it accesses, returns a name
  /// for that, and otherwise null. All arrays or collections of one type count as one field.
  @Nullable String plainField(CodeElement element) {
    if (!isOwnCode
        || preemption != Preemption.SYNCHRONIZATION
        || before(element) == Hook.POINT
        || new Points(Preemption.FIELDS, outlines).before(element) != Hook.POINT) {
      return null;
    }
    return switch (element) {
      case FieldInstruction field -> field.owner().asInternalName() + "." + field.name();
      case ArrayLoadInstruction load -> load.typeKind().name();
      case ArrayStoreInstruction store -> store.typeKind().name();
      case InvokeInstruction call -> call.owner().asInternalName();
      default -> null;
    };
  }

  /// Whether the clock may tick before the instruction.
  boolean readsWallClock(CodeElement element) {
    return isOwnCode
        && !isEmpty()
        && element instanceof InvokeInstruction call
        && WALL_CLOCK
            .matcher(call.owner().asInternalName() + "." + call.name() + call.type())
            .lookingAt();
  }

  /// Returns whether accessing this field, or calling this instance method, is a preemption point.
  ///
  /// @param member the name of a field, or the name and descriptor of a method
  boolean isPoint(String owner, String member) {
    int end = member.indexOf('(');
    Hook hook =
        end < 0
            ? beforeField(owner, member)
            : beforeJdk(outlines.base(owner), member.substring(0, end), Opcode.INVOKEVIRTUAL);
    return hook == Hook.POINT;
  }

  private @Nullable Hook beforeField(String owner, String name) {
    // The field's declaration is not known yet, so defer the decision until run time.
    if (outlines.isUnknown(owner, name)) {
      return Hook.LATE;
    }
    int modifiers = outlines.modifiers(owner, name);
    return pointIf(
        (modifiers & ClassFile.ACC_VOLATILE) != 0
            || (preemption == Preemption.FIELDS && (modifiers & ClassFile.ACC_FINAL) == 0));
  }

  private @Nullable Hook beforeCall(InvokeInstruction call) {
    String owner = call.owner().asInternalName();
    String method = call.name().stringValue();
    if (isOwnCode && FILES.matcher(owner).matches()) {
      return Hook.POINT;
    } else if (method.equals("<init>")) {
      return ifReference(call);
    } else if (owner.equals("sun/misc/Unsafe")) {
      return pointIf(UNSAFE_ATOMICS.matcher(method).matches());
    }
    String member = method + call.type();
    // Put a preemption point before each call of a synchronized method. A point inside the callee
    // could come too late: in a class that is shared between runs, the method stays `synchronized`,
    // so the JVM takes the monitor before the method's first instruction.
    if ((outlines.modifiers(owner, member) & ClassFile.ACC_SYNCHRONIZED) != 0) {
      return Hook.POINT;
    }
    if (call.opcode() == Opcode.INVOKESTATIC) {
      return beforeJdk(owner, method, Opcode.INVOKESTATIC);
    } else if (call.isInterface()) {
      return beforeJdk(owner, method, Opcode.INVOKEINTERFACE);
    }
    return outlines.isUnknown(owner, member) && LatePoints.mayBeInherited(member)
        ? Hook.LATE
        : beforeJdk(outlines.base(owner), method, Opcode.INVOKEVIRTUAL);
  }

  private @Nullable Hook beforeJdk(String base, String method, Opcode kind) {
    if (!base.startsWith("java/") || base.equals("java/lang/Object")) {
      return null;
    } else if (base.startsWith(CONCURRENT)) {
      // Preempting before an unlock is useless: another thread could only block on the lock.
      return pointIf(!method.equals("unlock") && !UNSHARED.matcher(base).matches());
    } else if (base.equals("java/lang/Thread")) {
      return pointIf(THREAD_SYNC_METHODS.contains(method));
    } else if (kind == Opcode.INVOKESTATIC || !COLLECTION.matcher(base).matches()) {
      return pointIf(SHARED.matcher(base).matches());
    } else if (preemption == Preemption.FIELDS) {
      return Hook.POINT;
    }
    return kind == Opcode.INVOKEINTERFACE && !base.endsWith("Iterator") ? Hook.COLLECTION : null;
  }

  /// Returns the hook for a call that may enter a monitor inside the JDK, or null for any other
  /// instruction. This hook is not a preemption point.
  @Nullable Hook beforeJdkMonitor(CodeElement element) {
    if (isEmpty()
        || !(element instanceof InvokeInstruction call)
        || call.opcode() == Opcode.INVOKESTATIC
        || call.name().equalsString("<init>")
        || !LOCKING.matcher(outlines.base(call.owner().asInternalName())).matches()) {
      return null;
    }
    return UPDATES.matcher(call.name().stringValue()).matches() ? Hook.UPDATE : Hook.READ;
  }

  /// Whether the instruction may give up a monitor or a lock.
  boolean releases(CodeElement element) {
    return !isEmpty()
        && switch (element) {
          case MonitorInstruction monitor -> monitor.opcode() == Opcode.MONITOREXIT;
          case InvokeInstruction call ->
              call.name().equalsString("unlock") || beforeJdkMonitor(call) != null;
          default -> false;
        };
  }

  /// Returns the hook for a call that constructs a `java.lang.ref` reference, and otherwise null.
  private static @Nullable Hook ifReference(InvokeInstruction call) {
    String owner = call.owner().asInternalName();
    boolean isReference = owner.startsWith("java/lang/ref/") && owner.endsWith("Reference");
    return isReference && call.name().equalsString("<init>") ? Hook.REFERENCE : null;
  }

  private static @Nullable Hook pointIf(boolean point) {
    return point ? Hook.POINT : null;
  }
}
