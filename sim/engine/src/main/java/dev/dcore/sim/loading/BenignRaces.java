package dev.dcore.sim.loading;

import dev.dcore.sim.threads.patching.Exemption;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Recognizes two idioms in a method that race by design, and are correct: an optimistic read, and
/// a cached value that any thread may compute again, as in `String.hashCode`.
final class BenignRaces {
  /// Getters of types that are written atomically, and whose values have no useful identity.
  private static final Pattern VALUE_GETTER =
      Pattern.compile("\\(\\)([ICSBF]|Ljava/(lang/(String|Integer|Long|Boolean)|math/Big\\w+);)");

  /// Whether the method validates a `StampedLock`'s stamp, and so discards inconsistent reads.
  final boolean validatesReads;

  private final MethodModel method;
  private final List<CodeElement> code;

  BenignRaces(MethodModel method, CodeAttribute original) {
    this.method = method;
    this.code = original.elementList();
    this.validatesReads =
        code.stream()
            .anyMatch(
                each ->
                    each instanceof InvokeInstruction call
                        && call.name().equalsString("validate")
                        && call.owner().asInternalName().endsWith("/StampedLock"));
  }

  boolean includes(FieldInstruction access) {
    return (validatesReads && !Probes.writes(access))
        || isCache(access)
        || isGeneratedCache(access);
  }

  private boolean isGeneratedCache(FieldInstruction field) {
    return field.name().stringValue().toLowerCase(Locale.ROOT).contains("memoized")
        && method
            .parent()
            .flatMap(ClassModel::superclass)
            .filter(parent -> Exemption.MEMOIZES.covers(parent.asInternalName().replace('/', '.')))
            .isPresent();
  }

  private boolean isCache(FieldInstruction field) {
    String signature = method.methodType().stringValue();
    if (!VALUE_GETTER.matcher(signature).matches()) {
      return false;
    }
    long writes = code.stream().filter(each -> isAccess(each, field, true)).count();
    return method.methodName().equalsString("hashCode")
        ? writes > 0
        : writes == 1 && signature.equals("()" + field.type()) && isWrittenOnlyIfUnset(field);
  }

  /// Whether the method begins by reading the field, and writes it only if it was 0 or null.
  private boolean isWrittenOnlyIfUnset(FieldInstruction field) {
    int reads = 0;
    Label otherBranch = null;
    boolean isUnset = false;
    boolean jumpsIfUnset = false;
    for (CodeElement each : code) {
      if (isAccess(each, field, true)) {
        return isUnset;
      } else if (isAccess(each, field, false)) {
        reads++;
        isUnset = false; // A value that depends on the field is a counter.
      } else if (otherBranch == null && each instanceof BranchInstruction branch) {
        Opcode test = branch.opcode();
        isUnset = test == Opcode.IFNE || test == Opcode.IFNONNULL;
        jumpsIfUnset = test == Opcode.IFEQ || test == Opcode.IFNULL;
        if (reads != 1 || !(isUnset || jumpsIfUnset)) {
          return false;
        }
        otherBranch = branch.target();
      } else if (each instanceof LabelTarget target && target.label().equals(otherBranch)) {
        isUnset = jumpsIfUnset;
      }
    }
    return false;
  }

  private static boolean isAccess(CodeElement element, FieldInstruction field, boolean writes) {
    return element instanceof FieldInstruction access
        && access.field().equals(field.field())
        && Probes.writes(access) == writes;
  }
}
