package dev.dcore.sim.threads.patching;

import static java.lang.constant.ConstantDescs.CD_Boolean;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_long;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;

import dev.dcore.sim.threads.agent.ClassFiles;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Rewrites the bytecode of one JDK method so that it calls the simulator's hooks; see [Patch]. If
/// a hook returns a non-null value, that value is used as the result, and the original code is
/// skipped.
///
/// @param entry the hook that runs at the start of the method, or null
/// @param calls the hooks that intercept calls made by the method, keyed by the called method
/// @param fields the static fields that have a separate value in each simulated process
/// @param randomized whether the method uses a salt or seed that differs between JVMs, and that
///   must therefore be replaced
/// @param refusal why a run must not call the method, or null
record PatchedMethod(
    MethodModel method,
    @Nullable Method entry,
    Map<String, Method> calls,
    List<PatchedField> fields,
    boolean randomized,
    JdkPatches.@Nullable Refusal refusal)
    implements CodeTransform {

  /// Returns a method's identifier in the format that [Patch] uses, such as
  /// `java/lang/Thread.join(J)`.
  static String key(String type, Utf8Entry name, Utf8Entry methodType) {
    String descriptor = methodType.stringValue();
    return type + '.' + name + descriptor.substring(0, descriptor.indexOf(')') + 1);
  }

  private static String key(InvokeInstruction call) {
    return key(call.owner().asInternalName(), call.name(), call.type());
  }

  /// Returns the keys of the patched calls and fields that this method contains.
  List<String> patchedMembers() {
    List<String> found = new ArrayList<>();
    if (method.code().isPresent() && !(calls.isEmpty() && fields.isEmpty())) {
      for (CodeElement element : method.code().get()) {
        PatchedField field = fieldOf(element);
        if (element instanceof InvokeInstruction call && calls.containsKey(key(call))) {
          found.add(key(call));
        } else if (field != null) {
          found.add(field.key());
        }
      }
    }
    return found;
  }

  private @Nullable PatchedField fieldOf(CodeElement element) {
    if (element instanceof FieldInstruction access
        && (access.opcode() == Opcode.GETSTATIC || access.opcode() == Opcode.PUTSTATIC)
        && !method.methodName().equalsString(CLASS_INIT_NAME)) {
      for (PatchedField field : fields) {
        if (access.name().equalsString(field.name())) {
          return field;
        }
      }
    }
    return null;
  }

  @Override
  public void atStart(CodeBuilder code) {
    if (refusal != null) {
      code.ldc(refusal.facility().name()).ldc(refusal.member());
      code.invokestatic(
          Bridge.TYPE, "refuseFacility", MethodTypeDesc.of(CD_void, CD_String, CD_String));
    }
    if (entry == null) {
      return;
    }
    MethodTypeDesc called = Bridge.typeOf(entry);
    ClassFiles.load(code, called, 0);
    code.invokestatic(Bridge.TYPE, entry.getName(), called);
    if (entry.getReturnType() != void.class) {
      Label original = code.newLabel();
      ClassDesc result = method.methodTypeSymbol().returnType();
      code.dup().ifnull(original);
      convert(code, entry.getReturnType(), result);
      code.return_(TypeKind.from(result)).labelBinding(original).pop();
    }
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    if (element instanceof ReturnInstruction
        && entry != null
        && entry.getAnnotation(Patch.class).alsoAtEnd()) {
      atStart(code);
    }
    Method hook = element instanceof InvokeInstruction call ? calls.get(key(call)) : null;
    PatchedField field = fieldOf(element);
    if (hook != null) {
      patchCall(code, (InvokeInstruction) element, hook);
    } else if (field != null) {
      patchField(code, (FieldInstruction) element, field.key());
    } else {
      code.with(element);
      if (randomized) {
        replaceSaltOrSeed(code, element);
      }
    }
  }

  private static void patchCall(CodeBuilder code, InvokeInstruction call, Method hook) {
    MethodTypeDesc operands =
        call.opcode() == Opcode.INVOKESTATIC
            ? call.typeSymbol()
            : call.typeSymbol().insertParameterTypes(0, CD_Object);
    int[] slots = new int[operands.parameterCount()];
    for (int i = 0; i < slots.length; i++) {
      slots[i] = code.allocateLocal(kind(operands, i));
    }
    for (int i = slots.length - 1; i >= 0; i--) {
      code.storeLocal(kind(operands, i), slots[i]);
    }
    Label original = code.newLabel();
    Label end = code.newLabel();
    ClassFiles.load(code, Bridge.typeOf(hook), slots.length == 0 ? 0 : slots[0]);
    code.invokestatic(Bridge.TYPE, hook.getName(), Bridge.typeOf(hook)).dup().ifnull(original);
    convert(code, hook.getReturnType(), operands.returnType());
    code.goto_(end).labelBinding(original).pop();
    ClassFiles.load(code, operands, slots.length == 0 ? 0 : slots[0]);
    code.with(call).labelBinding(end);
  }

  private static TypeKind kind(MethodTypeDesc method, int parameter) {
    return TypeKind.from(method.parameterType(parameter)).asLoadable();
  }

  /// Redirects a read or write of a static field to the current simulated process's own value.
  /// Supports only reference and `boolean` fields.
  private static void patchField(CodeBuilder code, FieldInstruction access, String key) {
    boolean reads = access.opcode() == Opcode.GETSTATIC;
    if (reads) {
      code.with(access);
    } else {
      code.dup();
    }
    if (access.typeSymbol().isPrimitive()) {
      code.invokestatic(CD_Boolean, "valueOf", MethodTypeDesc.of(CD_Boolean, CD_boolean));
    }
    code.ldc(key);
    if (reads) {
      code.invokestatic(
          Bridge.TYPE, "readStatic", MethodTypeDesc.of(CD_Object, CD_Object, CD_String));
      if (access.typeSymbol().isPrimitive()) {
        convert(code.checkcast(CD_Boolean), Boolean.class, CD_boolean);
      } else {
        code.checkcast(access.typeSymbol());
      }
    } else {
      code.invokestatic(
          Bridge.TYPE, "writeStatic", MethodTypeDesc.of(CD_boolean, CD_Object, CD_String));
      code.ifThenElse(CodeBuilder::pop, real -> real.with(access));
    }
  }

  private static void replaceSaltOrSeed(CodeBuilder code, CodeElement element) {
    if (element instanceof FieldInstruction field
        && (field.name().equalsString("SALT32L") || field.name().equalsString("REVERSE"))) {
      ClassDesc type = field.typeSymbol();
      code.invokestatic(Bridge.TYPE, "salt", MethodTypeDesc.of(type, type));
    } else if (element instanceof InvokeInstruction call && call.name().equalsString("getAndAdd")) {
      code.invokestatic(Bridge.TYPE, "seed", MethodTypeDesc.of(CD_long, CD_long));
    }
  }

  /// Emits code that converts a hook's non-null return value to the patched method's return type.
  private static void convert(CodeBuilder code, Class<?> hookReturnType, ClassDesc result) {
    switch (TypeKind.from(result)) {
      case VOID -> code.pop();
      case REFERENCE -> {
        code.invokestatic(Bridge.TYPE, "resultOf", MethodTypeDesc.of(CD_Object, CD_Object));
        code.checkcast(result);
      }
      default -> {
        String unbox = MethodType.methodType(hookReturnType).unwrap().returnType() + "Value";
        code.invokevirtual(
            hookReturnType.describeConstable().orElseThrow(), unbox, MethodTypeDesc.of(result));
      }
    }
  }
}
