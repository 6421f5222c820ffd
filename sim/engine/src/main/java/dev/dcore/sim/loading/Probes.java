package dev.dcore.sim.loading;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.INIT_NAME;

import dev.dcore.sim.threads.patching.Bridge;
import dev.dcore.sim.threads.races.Access;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.List;

/// Rewrites one method for the race detector. The new code has no branches, so the stack map frames
/// stay valid.
abstract sealed class Probes implements CodeTransform
    permits OrderProbes, AccessProbes, MethodReferences {
  private static final MethodTypeDesc OF_OBJECT = MethodTypeDesc.of(CD_void, CD_Object);

  final ClassModel type;
  final MethodModel method;
  final CodeAttribute original;
  final boolean isConstructor;

  /// The first unused local variable. Those after it hold [saved][#save] operands.
  final int spareSlot;

  /// The number of constructor calls until `this` is initialized, and may be passed to a hook.
  private int pendingConstructors;

  /// The line of the current instruction; 0 if unknown.
  int line;

  Probes(MethodModel method, CodeAttribute original) {
    this.type = method.parent().orElseThrow();
    this.method = method;
    this.original = original;
    this.isConstructor = method.methodName().equalsString(INIT_NAME);
    this.spareSlot = original.maxLocals();
    this.pendingConstructors = isConstructor ? 1 : 0;
  }

  /// Emits the element with its probes.
  abstract void probe(CodeBuilder code, CodeElement element);

  @Override
  public void atStart(CodeBuilder code) {
    // Keep `max_locals` from shrinking. Frames may list variables that no instruction uses.
    code.aconst_null().astore(spareSlot);
  }

  @Override
  public final void accept(CodeBuilder code, CodeElement element) {
    line = element instanceof LineNumber number ? number.line() : line;
    if (pendingConstructors > 0) {
      if (element instanceof NewObjectInstruction) {
        pendingConstructors++;
      } else if (element instanceof InvokeInstruction call && call.name().equalsString(INIT_NAME)) {
        pendingConstructors--;
      } else if (element instanceof FieldInstruction field && field.opcode() == Opcode.PUTFIELD) {
        code.with(element);
        return;
      }
    }
    probe(code, element);
  }

  @Override
  public final void atEnd(CodeBuilder code) {
    StackMapTableAttribute frames = original.findAttribute(Attributes.stackMapTable()).orElse(null);
    if (frames != null) {
      code.with(StackMapTableAttribute.of(frames.entries()));
    }
  }

  static boolean writes(FieldInstruction field) {
    return field.opcode() == Opcode.PUTFIELD || field.opcode() == Opcode.PUTSTATIC;
  }

  /// Emits the instruction, and then pushes the field's object, or the class that declares it.
  ///
  /// @param depth how many superclasses above the named class the field is declared
  final CodeBuilder accessAndLoadOwner(CodeBuilder code, FieldInstruction field, int depth) {
    if (field.opcode() == Opcode.GETFIELD || field.opcode() == Opcode.PUTFIELD) {
      keepOperand(code, writes(field) ? List.of(field.typeSymbol()) : List.of());
      return code.with(field).aload(spareSlot);
    }
    InitializationChecks.load(code.with(field), field.owner(), type.majorVersion());
    for (int i = 0; i < depth; i++) {
      code.invokevirtual(CD_Class, "getSuperclass", MethodTypeDesc.of(CD_Class));
    }
    return code;
  }

  /// Copies the reference below these operands to the [#spareSlot].
  final CodeBuilder keepOperand(CodeBuilder code, List<ClassDesc> above) {
    return restore(save(code, above).dup().astore(spareSlot), above);
  }

  /// Moves the topmost operands to local variables.
  final CodeBuilder save(CodeBuilder code, List<ClassDesc> operands) {
    for (int i = operands.size() - 1; i >= 0; i--) {
      code.storeLocal(TypeKind.from(operands.get(i)).asLoadable(), spareSlot + 1 + 2 * i);
    }
    return code;
  }

  final CodeBuilder restore(CodeBuilder code, List<ClassDesc> operands) {
    for (int i = 0; i < operands.size(); i++) {
      code.loadLocal(TypeKind.from(operands.get(i)).asLoadable(), spareSlot + 1 + 2 * i);
    }
    return code;
  }

  /// Calls a hook whose last arguments are the site and the flags of an [Access].
  final CodeBuilder report(CodeBuilder code, String hook, MethodTypeDesc signature, int flags) {
    String place =
        type.findAttribute(Attributes.sourceFile())
            .filter(_ -> line > 0)
            .map(file -> file.sourceFile().stringValue() + ":" + line)
            .orElse("");
    String owner = type.thisClass().asInternalName().replace('/', '.');
    boolean freezes =
        isConstructor && type.fields().stream().anyMatch(it -> it.flags().has(AccessFlag.FINAL));
    return code.ldc(owner + "." + MethodReferences.sourceName(method) + "(" + place + ")")
        .loadConstant(freezes ? flags | Access.FREEZES : flags)
        .invokestatic(Bridge.TYPE, hook, signature);
  }

  /// Returns the name under which the detector knows the field.
  static String nameOf(FieldInstruction field, int depth, Outlines outlines) {
    String owner = outlines.ancestor(field.owner().asInternalName(), depth);
    return owner.replace('/', '.') + "." + field.name().stringValue();
  }

  /// Calls a hook that takes one object.
  static CodeBuilder call(CodeBuilder code, String hook) {
    return code.invokestatic(Bridge.TYPE, hook, OF_OBJECT);
  }
}
