package dev.dcore.sim.loading;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_MethodHandles;
import static java.lang.constant.ConstantDescs.CD_MethodHandles_Lookup;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_Throwable;
import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;

import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.threads.PreemptionHooks.Hook;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.attribute.StackMapFrameInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.ObjectVerificationTypeInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.SimpleVerificationTypeInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.VerificationTypeInfo;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Inserts preemption [Points] into one method. A *point* is a call into the simulator, at which it
/// may switch threads. The new code has no branches, so the method's stack map frames stay valid.
/// That avoids recomputing them, which would load other classes.
///
/// A synchronized method is rewritten to use an explicit `monitorenter`, so that a point can come
/// before the lock is taken. This is not done in a *shared* class, one that outlives a run. Such a
/// class may already be loaded, and the JVM cannot change a loaded method's modifiers.
public final class Preemptible implements CodeTransform {
  static final ClassFile FILES =
      ClassFile.of(
          ClassFile.StackMapsOption.DROP_STACK_MAPS,
          ClassFile.ShortJumpsOption.FAIL_ON_SHORT_JUMPS,
          ClassFile.DeadCodeOption.KEEP_DEAD_CODE);

  /// A method of this size fits the class file limits even with a point before every instruction.
  private static final int SAFE_CODE_BYTES = 2_000;

  /// Limits a method's points at contended fields. If it outgrew the class file limits, it would
  /// lose all its points.
  private static final int FIELD_POINTS_MAX = 200;

  private final ClassModel type;
  private final MethodModel method;
  private final CodeAttribute original;

  /// The backward jumps that get a hook, each as its index among the method's jumps.
  private final BitSet loopEnds;

  private int jumps;
  private final Points points;
  private final boolean shared;
  private final boolean locksExplicitly;
  private final Coverage.Probes probes = new Coverage.Probes();

  /// Null if the method's loops are not watched.
  private final @Nullable SpinLoops spinLoops;

  /// The first unused local variable. In a rewritten synchronized method, it holds the locked
  /// object.
  private final int spareSlot;

  /// The ID of the next point. IDs do not depend on line numbers, so a saved run can still be
  /// replayed after edits elsewhere in the source file.
  private int site;

  private int fieldPoints;
  private int clockPoints;

  /// The index of the next instruction, as [SpinLoops] counts them.
  private int index;

  /// The start of the current range in which the explicit monitor is held; null after a return.
  private @Nullable Label lockedRangeStart;

  /// The exception handler that releases the explicit monitor.
  private @Nullable Label unlockHandler;

  /// Whether the previous instruction released a lock. The `RELEASED` hook is emitted only at the
  /// next instruction. Directly after the release, it would still be covered by the exception
  /// handler that unlocks, so an exception in the hook would release the lock twice.
  private boolean released;

  /// What a run reports as not explored if it calls the method; null unless it is exempt.
  private @Nullable String gap;

  private Opcode previous = Opcode.NOP;

  private Preemptible(
      ClassModel type, MethodModel method, CodeAttribute original, Points points, boolean shared) {
    this.type = type;
    this.method = method;
    this.original = original;
    this.loopEnds = shared || points.isEmpty() ? new BitSet() : backwardJumps(original);
    this.points = points;
    this.shared = shared;
    this.locksExplicitly = isSynchronized() && !shared;
    this.spareSlot = original.maxLocals();
    this.site = firstSite(type, method);
    this.spinLoops = shared || points.isEmpty() ? null : new SpinLoops(original);
  }

  /// Returns the number of the method's first preemption point. In the product's own code it does
  /// not depend on packages, so that moving a class changes no run.
  static int firstSite(ClassModel type, MethodModel method) {
    String name = name(type);
    String signature =
        ProductPoints.isProduct(name)
            ? name.substring(name.lastIndexOf('/'))
                + method.methodName()
                + method.methodTypeSymbol().parameterCount()
            : name + method.methodName() + method.methodType();
    return signature.replace(GeneratedClasses.SUFFIX, "").hashCode() * 1_021;
  }

  /// Inserts preemption points into a class of the user's own, and prepares it for a
  /// [ReusableLoader].
  public static Resettable.Code of(
      String name, byte[] file, Preemption preemption, Outlines outlines) {
    return of(name.replace('.', '/'), file, new Points(preemption, outlines, true));
  }

  static Resettable.Code of(String internalName, byte[] file, Points points) {
    boolean preemptible = !points.within(internalName).isEmpty();
    try {
      byte[] probed = Coverage.withProbes(file);
      if (probed != null) {
        return Resettable.withAllChecks(
            change(probed, points, false, Integer.MAX_VALUE), preemptible);
      }
    } catch (IllegalArgumentException _) {
      // A method is too long to hold both coverage probes and preemption points. Drop the probes
      // and keep the points, because measuring coverage must not change a run.
    }
    return Resettable.of(change(file, points, false), preemptible);
  }

  /// Inserts preemption points into a class file. Returns the file unchanged if it cannot be
  /// rewritten.
  ///
  /// @param shared whether the class outlives a run, and may have been loaded already
  static byte[] change(byte[] file, Points points, boolean shared) {
    for (int codeBytesMax : List.of(Integer.MAX_VALUE, SAFE_CODE_BYTES)) {
      try {
        return change(file, points, shared, codeBytesMax);
      } catch (IllegalArgumentException _) {
        // A method may have become too long, so retry and skip the large methods. If the class is
        // malformed instead, the JVM will report that when it loads the class.
      }
    }
    return file;
  }

  private static byte[] change(byte[] file, Points points, boolean shared, int codeBytesMax) {
    ClassModel parsedClass =
        FILES.parse(points.isOwnCode() ? RaceProbes.withoutReferences(file) : file);
    Points classPoints = points.within(name(parsedClass));
    ClassModel type =
        shared ? parsedClass : MonitorsAndWaits.change(parsedClass, classPoints, codeBytesMax);
    boolean hasMonitors = type.methods().stream().anyMatch(Preemptible::hasMonitor);
    String exemption = points.exemptionOf(name(type));
    ClassTransform methods =
        (out, element) -> {
          if (element instanceof MethodModel method
              && method.code().orElse(null) instanceof CodeAttribute code
              && code.codeLength() <= codeBytesMax) {
            Preemptible change = new Preemptible(type, method, code, classPoints, shared);
            if (exemption != null && !points.isEmpty() && change.hasHooksUnder(points)) {
              change.gap = "races inside " + exemption;
            }
            if ((points.isEmpty() ? change.entersMonitor() : change.isNeeded())
                || change.rethrows()
                || !change.loopEnds.isEmpty()) {
              out.transformMethod(method, change.ofMethod());
              return;
            }
          }
          out.with(element);
        };
    boolean needsSerialVersion =
        !shared && hasMonitors && SerialVersion.isDefault(type, classPoints.outlines());
    return FILES.transformClass(
        type,
        needsSerialVersion
            ? methods.andThen(ClassTransform.endHandler(out -> SerialVersion.declare(out, type)))
            : methods);
  }

  private static BitSet backwardJumps(CodeAttribute code) {
    BitSet result = new BitSet();
    int offset = 0;
    int jumps = 0;
    for (CodeElement element : code) {
      if (element instanceof BranchInstruction jump) {
        result.set(jumps++, code.labelToBci(jump.target()) <= offset);
      }
      offset += element instanceof Instruction instruction ? instruction.sizeInBytes() : 0;
    }
    return result;
  }

  private static String name(ClassModel type) {
    return type.thisClass().asInternalName();
  }

  private boolean isSynchronized() {
    return hasMonitor(method);
  }

  private static boolean hasMonitor(MethodModel method) {
    return method.flags().has(AccessFlag.SYNCHRONIZED);
  }

  /// Whether the method enters a monitor. That needs a hook even without preemption, because a
  /// thread in a static initializer or a class loader cannot block normally.
  private boolean entersMonitor() {
    return isSynchronized() || original.elementStream().anyMatch(Points::entersMonitor);
  }

  /// Whether the method throws anything that it has not just constructed.
  private boolean rethrows() {
    Opcode before = Opcode.NOP;
    Coverage.Probes skipped = new Coverage.Probes();
    for (CodeElement element : original) {
      if (element instanceof Instruction instruction && !skipped.include(instruction)) {
        if (isRethrow(before, instruction)) {
          return true;
        }
        before = instruction.opcode();
      }
    }
    return false;
  }

  private boolean isRethrow(Opcode before, Instruction instruction) {
    return !shared && instruction.opcode() == Opcode.ATHROW && before != Opcode.INVOKESPECIAL;
  }

  private boolean isInitializer() {
    return method.methodName().equalsString(CLASS_INIT_NAME);
  }

  private boolean isNeeded() {
    return (shared && isInitializer())
        || gap != null
        || (spinLoops != null && !spinLoops.isEmpty())
        || hasHooksUnder(points);
  }

  private boolean hasHooksUnder(Points rules) {
    return isSynchronized()
        || original
            .elementStream()
            .anyMatch(
                each ->
                    rules.before(each) != null
                        || rules.releases(each)
                        || rules.readsWallClock(each)
                        || rules.plainField(each) != null);
  }

  private MethodTransform ofMethod() {
    return (out, element) -> {
      switch (element) {
        case AccessFlags flags when locksExplicitly ->
            out.withFlags(flags.flagsMask() & ~ClassFile.ACC_SYNCHRONIZED);
        case CodeModel code -> out.transformCode(code, this);
        default -> out.with(element);
      }
    };
  }

  @Override
  public void atStart(CodeBuilder code) {
    original
        .elementStream()
        .filter(LineNumber.class::isInstance)
        .limit(isSynchronized() ? 1 : 0)
        .forEach(code);
    if (shared && isInitializer()) {
      Hook.INITIALIZING.call(code);
    }
    if (gap != null) {
      Hook.EXEMPT.call(code.ldc(gap));
    }
    if (!locksExplicitly) {
      // Emit a dummy store, so that the recomputed `max_locals` does not shrink. The original stack
      // map frames may list variables that no instruction uses.
      code.aconst_null().astore(spareSlot);
      if (isSynchronized()) {
        point(code, Hook.POINT);
      }
      return;
    }
    loadMonitor(code);
    if (points.isEmpty()) {
      Hook.ENTER.call(code.dup());
    } else {
      point(code.dup(), Hook.MONITOR);
    }
    unlockHandler = code.newLabel();
    lockedRangeStart = code.dup().astore(spareSlot).monitorenter().newBoundLabel();
    code.nop();
  }

  private void loadMonitor(CodeBuilder code) {
    if (!method.flags().has(AccessFlag.STATIC)) {
      code.aload(0);
    } else if (type.majorVersion() >= ClassFile.JAVA_5_VERSION) {
      code.ldc(type.thisClass());
    } else {
      // Older class files cannot load a class as a constant.
      code.invokestatic(CD_MethodHandles, "lookup", MethodTypeDesc.of(CD_MethodHandles_Lookup))
          .invokevirtual(CD_MethodHandles_Lookup, "lookupClass", MethodTypeDesc.of(CD_Class));
    }
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    if (!(element instanceof Instruction instruction)) {
      code.with(element);
      return;
    }
    if (locksExplicitly && lockedRangeStart == null) {
      lockedRangeStart = code.newBoundLabel();
    }
    if (instruction instanceof BranchInstruction && loopEnds.get(jumps++)) {
      insertHookBefore(code, instruction, Hook.LOOP);
    }
    if (probes.include(instruction)) {
      code.with(instruction);
      return;
    }
    // Insert nothing before a `new`, because a stack map frame may refer to its offset.
    if (released && instruction.opcode() != Opcode.NEW) {
      Hook.RELEASED.call(code);
    }
    watchSpinLoop(code);
    insertFieldPoint(code, instruction);
    if (points.readsWallClock(instruction)) {
      Hook.CLOCK.call(code.loadConstant(firstSite(type, method) + clockPoints++));
    }
    Hook hook = points.before(instruction);
    insertHookBefore(code, instruction, hook);
    insertHookBefore(code, instruction, points.beforeJdkMonitor(instruction));
    insertHookBefore(code, instruction, isRethrow(previous, instruction) ? Hook.THROW : null);
    previous = instruction.opcode();
    if (locksExplicitly && instruction instanceof ReturnInstruction) {
      unlock(code);
    }
    code.with(instruction);
    released = points.releases(instruction);
    // The stack trace of a thread that is blocked on a monitor shows the line of the next
    // instruction. A `nop` keeps that on the line of the `synchronized` statement.
    if (hook == Hook.MONITOR) {
      code.nop();
    }
  }

  private void watchSpinLoop(CodeBuilder code) {
    if (spinLoops != null && spinLoops.isTop(index)) {
      Hook.SPIN.call(code.loadConstant(index));
    } else if (spinLoops != null && spinLoops.isExit(index)) {
      Hook.SPIN_END.call(code);
    }
    index++;
  }

  /// The IDs of these points count down, so that those of the other points do not depend on whether
  /// the class is the user's own.
  private void insertFieldPoint(CodeBuilder code, Instruction instruction) {
    String field = points.plainField(instruction);
    if (field != null && !isInitializer() && fieldPoints < FIELD_POINTS_MAX) {
      fieldPoints++;
      Hook.FIELD.call(
          code.loadConstant(field.hashCode()).loadConstant(firstSite(type, method) - fieldPoints));
    }
  }

  private void insertHookBefore(CodeBuilder code, Instruction instruction, @Nullable Hook hook) {
    switch (hook) {
      case null -> {}
      case POINT -> point(code, hook);
      case LOOP -> hook.call(code);
      case THROW -> hook.call(code.dup());
      case LATE ->
          point(LatePoints.arguments(code, instruction, type.majorVersion(), points), hook);
      case MONITOR -> point(code.dup(), hook);
      case ENTER -> hook.call(code.dup());
      case COLLECTION -> withOperand(code, instruction, 0, () -> point(code, hook));
      case REFERENCE -> withOperand(code, instruction, 1, () -> hook.call(code));
      case READ, UPDATE -> withOperand(code, instruction, 0, () -> hook.call(code));
      case RELEASED, INITIALIZING, FIELD, CLOCK, SPIN, SPIN_END, EXEMPT ->
          throw new IllegalStateException(hook + " is not chosen for an instruction");
    }
  }

  private void unlock(CodeBuilder code) {
    endRange(code.aload(spareSlot).monitorexit());
    Hook.RELEASED.call(code);
  }

  private void endRange(CodeBuilder code) {
    if (lockedRangeStart != null) {
      code.exceptionCatchAll(
          lockedRangeStart, code.newBoundLabel(), Objects.requireNonNull(unlockHandler));
      lockedRangeStart = null;
    }
  }

  private void point(CodeBuilder code, Hook hook) {
    hook.call(code.loadConstant(site++).loadConstant(shared ? 1 : 0));
  }

  /// Pushes a copy of one operand of a call, and runs `use` to emit the code that consumes the
  /// copy. The operands above it are saved in local variables meanwhile.
  ///
  /// @param index the operand's position: 0 for the receiver, 1 for the first argument, and so on
  private void withOperand(CodeBuilder code, CodeElement call, int index, Runnable use) {
    List<TypeKind> above =
        ((InvokeInstruction) call)
            .typeSymbol().parameterList().stream()
                .skip(index)
                .map(each -> TypeKind.from(each).asLoadable())
                .toList();
    for (int i = above.size() - 1; i >= 0; i--) {
      code.storeLocal(above.get(i), spareSlot + 1 + 2 * i);
    }
    code.dup();
    use.run();
    for (int i = 0; i < above.size(); i++) {
      code.loadLocal(above.get(i), spareSlot + 1 + 2 * i);
    }
  }

  @Override
  public void atEnd(CodeBuilder code) {
    List<StackMapFrameInfo> frames = new ArrayList<>();
    original
        .findAttribute(Attributes.stackMapTable())
        .ifPresent(table -> frames.addAll(table.entries()));
    if (unlockHandler != null) {
      endRange(code);
      unlock(code.labelBinding(unlockHandler));
      code.athrow();
      frames.add(
          StackMapFrameInfo.of(
              unlockHandler, List.of(), List.of(ObjectVerificationTypeInfo.of(CD_Throwable))));
      frames.replaceAll(frame -> withObject(frame, spareSlot));
    }
    if (!frames.isEmpty() && type.majorVersion() >= ClassFile.JAVA_6_VERSION) {
      code.with(StackMapTableAttribute.of(frames));
    }
  }

  /// Returns the frame with an additional `Object` variable in the given slot.
  static StackMapFrameInfo withObject(StackMapFrameInfo frame, int slot) {
    List<VerificationTypeInfo> locals = new ArrayList<>(frame.locals());
    int slots = locals.stream().mapToInt(each -> isWide(each) ? 2 : 1).sum();
    for (; slots < slot; slots++) {
      locals.add(SimpleVerificationTypeInfo.TOP);
    }
    locals.add(ObjectVerificationTypeInfo.of(CD_Object));
    return StackMapFrameInfo.of(frame.target(), locals, frame.stack());
  }

  private static boolean isWide(VerificationTypeInfo local) {
    return local == SimpleVerificationTypeInfo.LONG || local == SimpleVerificationTypeInfo.DOUBLE;
  }
}
