package dev.dcore.sim.loading;

import static dev.dcore.sim.threads.classes.CoverageHooks.ADDED;
import static dev.dcore.sim.threads.classes.CoverageHooks.RUNTIME;

import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.classes.CoverageHooks;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Adds JaCoCo's coverage probes to a simulated program's class, without affecting the run.
///
/// JaCoCo begins each method by loading the class's `boolean[]` into a local variable, and each
/// probe sets one element. To obtain the array, JaCoCo adds members to the class. Those members
/// would be visible to reflection and would prevent reuse of the class in later runs, so this
/// transform removes them and gets the array from [CoverageHooks].
final class Coverage implements CodeTransform {
  /// Recognizes the probe instructions in one method. The simulator must not switch threads at a
  /// probe, or measuring coverage would change the run.
  static final class Probes {
    /// Instructions per probe: load the array, an index and `true`, and then store.
    private static final int INSTRUCTIONS = 4;

    private boolean arrayIsOnTop;
    private int variable = -1;
    private int remaining;

    /// Returns whether the instruction is part of a probe. Call it for every instruction, in order.
    boolean include(Instruction instruction) {
      if (!CoverageHooks.hasAgent()) {
        return false;
      }
      if (arrayIsOnTop && instruction instanceof StoreInstruction store) {
        variable = store.slot();
      }
      arrayIsOnTop = CoverageHooks.loads(instruction);
      boolean begins = instruction instanceof LoadInstruction load && load.slot() == variable;
      remaining = begins ? INSTRUCTIONS : Math.max(0, remaining - 1);
      return remaining > 0;
    }
  }

  private final CodeAttribute instrumented;
  private final int index;
  private boolean hasArray;

  private Coverage(CodeAttribute instrumented, int index) {
    this.instrumented = instrumented;
    this.index = index;
  }

  /// Returns the class file with coverage probes added, or null if coverage is not measured for
  /// this class.
  ///
  /// @throws IllegalArgumentException if the file is malformed, or a method has become too long
  static byte @Nullable [] withProbes(byte[] file) {
    if (!CoverageHooks.hasAgent()) {
      return null;
    }
    ClassModel original = Preemptible.FILES.parse(file);
    if (original.majorVersion() < ClassFile.JAVA_7_VERSION) {
      return null; // JaCoCo would inline subroutines, which adds preemption points.
    }
    byte[] instrumented = CoverageHooks.instrument(original.thisClass().asInternalName(), file);
    if (instrumented == null) {
      return null;
    }
    ClassModel type = Preemptible.FILES.parse(instrumented);
    List<ConstantDesc> constants = constantsOfRequest(type);
    if (constants.isEmpty()) {
      return null;
    }
    int index = register(constants);
    boolean hasInitializer = original.methods().stream().anyMatch(Resettable::isInitializer);
    return Preemptible.FILES
        .withOptions(ClassFile.ConstantPoolSharingOption.NEW_POOL)
        .transformClass(
            type,
            (out, element) -> {
              switch (element) {
                case FieldModel field when field.fieldName().stringValue().startsWith(ADDED) -> {}
                case MethodModel it when it.methodName().stringValue().startsWith(ADDED) -> {}
                case MethodModel it when Resettable.isInitializer(it) && !hasInitializer -> {}
                case MethodModel it when it.code().orElse(null) instanceof CodeAttribute code ->
                    out.transformMethod(
                        it, MethodTransform.transformingCode(new Coverage(code, index)));
                default -> out.with(element);
              }
            });
  }

  /// Finds the `new Object[] {checksum, name, probeCount}` with which instrumented code requests
  /// its probe array. Returns that expression's constants: the length, and then each index and
  /// value. Returns an empty list for a class without code.
  private static List<ConstantDesc> constantsOfRequest(ClassModel type) {
    return type.methods().reversed().stream()
        .flatMap(method -> method.code().stream())
        .flatMap(code -> code.elementStream())
        .dropWhile(
            it ->
                !(it instanceof FieldInstruction field
                    && field.owner().matches(ClassDesc.of(RUNTIME))))
        .filter(ConstantInstruction.class::isInstance)
        .map(it -> ((ConstantInstruction) it).constantValue())
        .limit(7)
        .toList();
  }

  /// Obtains the probe array from JaCoCo, registers it, and returns its index. JaCoCo's runtime is
  /// called through `equals`, which stores the array in `request[0]`.
  private static int register(List<ConstantDesc> constants) {
    Object[] request = {constants.get(2), constants.get(4), constants.get(6)};
    Object runtime = Privates.get(Privates.field(RUNTIME, "data"), null);
    boolean _ = Objects.requireNonNull(runtime).equals(request);
    return CoverageHooks.register((Long) constants.get(2), (boolean[]) request[0]);
  }

  @Override
  public void atStart(CodeBuilder code) {
    // Load the probe array, after a dummy store to a new local variable. Without that store, the
    // recomputed `max_locals` could be too small for the original stack map frames, which are
    // reused and may list variables that no instruction uses.
    CoverageHooks.load(code.aconst_null().astore(instrumented.maxLocals()), index);
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    // Drop the instructions before the first store. They are JaCoCo's code for fetching the array,
    // which `atStart` has replaced.
    hasArray |= element instanceof StoreInstruction;
    if (hasArray || !(element instanceof Instruction)) {
      code.with(element);
    }
  }

  @Override
  public void atEnd(CodeBuilder code) {
    instrumented
        .findAttribute(Attributes.stackMapTable())
        .ifPresent(table -> code.with(StackMapTableAttribute.of(table.entries())));
  }
}
