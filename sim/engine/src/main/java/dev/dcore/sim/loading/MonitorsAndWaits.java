package dev.dcore.sim.loading;

import dev.dcore.sim.threads.patching.WaitHook;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.attribute.StackMapFrameInfo;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Rewrites the monitor instructions and wait calls of one method to go through the simulator's
/// [WaitHook]s. Simulated processes share one JVM, but must not block each other. A hook therefore
/// replaces a lock on a JVM-wide object with a lock on a per-process substitute. Another hook lets
/// waits wake up spuriously.
///
/// HotSpot compiles a method only if it can pair each `monitorexit` with a `monitorenter`. To
/// preserve that pairing, each variable that holds a locked object gets a *shadow* variable, which
/// holds the object that was actually locked.
final class MonitorsAndWaits implements CodeTransform {
  private static final int NO_VARIABLE = -1;

  private static final Pattern WAITS =
      Pattern.compile(
          ".*\\.wait\\((JI?)?\\)V|java/util/concurrent/(TimeUnit\\.timedWait"
              + "|locks/(LockSupport\\.park|[\\w$]*Condition(Object)?\\.await)).*");

  private final ClassModel type;
  private final CodeAttribute original;
  private final Points points;

  /// The local variables that hold the operands of the monitor instructions, in code order. An
  /// element is removed when its instruction is rewritten.
  private final List<Integer> operands = new ArrayList<>();

  /// The variables that have shadows; empty if the instructions cannot be paired.
  private final List<Integer> shadowed;

  /// The ID of the next wait call, by which the simulator tells call sites apart.
  private int site;

  private MonitorsAndWaits(
      ClassModel type, MethodModel method, CodeAttribute original, Points points) {
    this.type = type;
    this.original = original;
    this.points = points;
    this.site = Preemptible.firstSite(type, method);
    this.shadowed = findOperands();
  }

  /// Rewrites the methods of a class that use monitors or waits. Returns the class unchanged if it
  /// has none.
  static ClassModel change(ClassModel type, Points points, int codeBytesMax) {
    boolean referencesHookedCalls = referencesHookedCalls(type, points);
    if (type.methods().stream().noneMatch(each -> isNeeded(each, points, referencesHookedCalls))) {
      return type;
    }
    return Preemptible.FILES.parse(
        Preemptible.FILES.transformClass(
            type,
            (out, element) -> {
              if (element instanceof MethodModel method
                  && method.code().orElse(null) instanceof CodeAttribute code
                  && code.codeLength() <= codeBytesMax
                  && isNeeded(method, points, referencesHookedCalls)) {
                var change = new MonitorsAndWaits(type, method, code, points);
                out.transformMethod(method, MethodTransform.transformingCode(change));
              } else {
                out.with(element);
              }
            }));
  }

  private static boolean referencesHookedCalls(ClassModel type, Points points) {
    for (PoolEntry entry : type.constantPool()) {
      if (entry instanceof MemberRefEntry member
          && (isWaitCall(member, points) || member.name().equalsString("holdsLock"))) {
        return true;
      }
    }
    return false;
  }

  /// Scans the raw bytes for `monitorenter`. This can give false positives, but is much faster than
  /// decoding.
  private static boolean mayLock(CodeAttribute code) {
    for (byte each : code.codeArray()) {
      if (each == (byte) Opcode.MONITORENTER.bytecode()) {
        return true;
      }
    }
    return false;
  }

  private static boolean isNeeded(
      MethodModel method, Points points, boolean referencesHookedCalls) {
    if (method.code().orElse(null) instanceof CodeAttribute code
        && (referencesHookedCalls || mayLock(code))) {
      for (CodeElement each : code) {
        if (each instanceof MonitorInstruction
            || (each instanceof InvokeInstruction call
                && (isWaitCall(call.method(), points) || isInheritedHoldsLock(call, points)))) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isWaitCall(MemberRefEntry call, Points points) {
    String name = call.name().stringValue();
    // Check the name first, because the pattern is slow. "ait" matches wait, await and timedWait.
    return !points.isEmpty()
        && (name.contains("ait") || name.startsWith("park"))
        && WAITS.matcher(call.owner().asInternalName() + "." + name + call.type()).matches();
  }

  /// Whether the instruction calls `Thread.holdsLock` through a subclass of `Thread`. The simulator
  /// already intercepts calls that name `Thread` itself, so only these calls need a hook here.
  private static boolean isInheritedHoldsLock(InvokeInstruction call, Points points) {
    return call.opcode() == Opcode.INVOKESTATIC
        && call.name().equalsString("holdsLock")
        && call.type().equalsString("(Ljava/lang/Object;)Z")
        && !call.owner().name().equalsString("java/lang/Thread")
        && points.outlines().base(call.owner().asInternalName()).endsWith("Thread");
  }

  /// Fills `operands`, and returns the variables that need shadows.
  private List<Integer> findOperands() {
    Set<Integer> entered = new TreeSet<>();
    Set<Integer> exited = new TreeSet<>();
    int topOfStackVariable = NO_VARIABLE;
    Opcode last = Opcode.NOP;
    for (CodeElement element : original) {
      if (element instanceof MonitorInstruction monitor) {
        operands.add(topOfStackVariable);
        (monitor.opcode() == Opcode.MONITORENTER ? entered : exited).add(topOfStackVariable);
      }
      if (element instanceof Instruction instruction) {
        topOfStackVariable =
            switch (instruction) {
              case LoadInstruction load -> load.slot();
              case StoreInstruction store -> last == Opcode.DUP ? store.slot() : NO_VARIABLE;
              default -> NO_VARIABLE;
            };
        last = instruction.opcode();
      }
    }
    return entered.equals(exited) && !exited.contains(NO_VARIABLE)
        ? List.copyOf(exited)
        : List.of();
  }

  @Override
  public void atStart(CodeBuilder code) {
    // Initialize the shadow variables. Always emit at least one store to preserve `max_locals`,
    // because stack map frames may list unused variables.
    for (int i = 0; i < Math.max(1, shadowed.size()); i++) {
      code.aconst_null().astore(original.maxLocals() + i);
    }
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    switch (element) {
      case MonitorInstruction monitor -> replaceOperand(code, monitor);
      case InvokeInstruction call when isWaitCall(call.method(), points) ->
          WaitHook.BEFORE_WAIT.call(code.loadConstant(site++));
      case InvokeInstruction call when isInheritedHoldsLock(call, points) ->
          WaitHook.HELD_MONITOR.call(code);
      default -> {}
    }
    code.with(element);
  }

  private void replaceOperand(CodeBuilder code, MonitorInstruction monitor) {
    int shadow = original.maxLocals() + shadowed.indexOf(operands.removeFirst());
    if (monitor.opcode() == Opcode.MONITORENTER) {
      boolean supportsClassLiterals = type.majorVersion() >= ClassFile.JAVA_5_VERSION;
      WaitHook.MONITOR.call(
          supportsClassLiterals ? code.ldc(type.thisClass()) : code.aconst_null());
      if (!shadowed.isEmpty()) {
        code.dup().astore(shadow);
      }
    } else if (shadowed.isEmpty()) {
      WaitHook.HELD_MONITOR.call(code);
    } else {
      code.pop().aload(shadow);
    }
  }

  @Override
  public void atEnd(CodeBuilder code) {
    StackMapTableAttribute table = original.findAttribute(Attributes.stackMapTable()).orElse(null);
    if (table != null) {
      List<StackMapFrameInfo> frames = new ArrayList<>(table.entries());
      for (int i = 0; i < shadowed.size(); i++) {
        int shadow = original.maxLocals() + i;
        frames.replaceAll(frame -> Preemptible.withObject(frame, shadow));
      }
      code.with(StackMapTableAttribute.of(frames));
    }
  }
}
