package dev.dcore.sim.loading;

import static dev.dcore.sim.threads.classes.InitializationHooks.ASSIGN;
import static dev.dcore.sim.threads.classes.InitializationHooks.CHECK;
import static dev.dcore.sim.threads.classes.InitializationHooks.CHECK_FIELDS;
import static dev.dcore.sim.threads.classes.InitializationHooks.CHECK_SUPERTYPE;
import static dev.dcore.sim.threads.classes.InitializationHooks.OWNER;
import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_Double;
import static java.lang.constant.ConstantDescs.CD_Float;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_double;
import static java.lang.constant.ConstantDescs.CD_float;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_long;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.INIT_NAME;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.Set;
import java.util.TreeSet;

/// Rewrites one method so that the simulator, not the JVM, triggers class initialization. This lets
/// static initializers run again in each simulated run; see [Resettable].
///
/// A check is inserted wherever the JVM would initialize a class (JVMS 5.5). Static methods and
/// constructors check on entry, which also covers calls through method handles and reflection. As
/// in [Preemptible], the new code has no branches, so the method's stack map frames stay valid.
final class InitializationChecks implements CodeTransform {
  private static final MethodTypeDesc OF_CLASS = MethodTypeDesc.of(CD_void, CD_Class);
  private static final MethodTypeDesc OF_FIELD = MethodTypeDesc.of(CD_void, CD_Class, CD_String);
  static final ClassDesc LAMBDAS = ClassDesc.of("java.lang.invoke.LambdaMetafactory");

  private final Resettable classRewriter;
  private final ClassEntry self;
  private final CodeAttribute original;
  private final boolean checksOnEntry;

  /// Whether the method is too long for inline checks, and instead checks each class once on entry.
  private final boolean hoistsChecks;

  InitializationChecks(
      Resettable classRewriter, MethodModel method, CodeAttribute original, boolean hoistsChecks) {
    this.classRewriter = classRewriter;
    this.self = classRewriter.type.thisClass();
    this.original = original;
    this.hoistsChecks = hoistsChecks;
    this.checksOnEntry =
        classRewriter.hasState()
            && (method.flags().has(AccessFlag.STATIC)
                || method.methodName().equalsString(INIT_NAME));
  }

  static boolean isProgramClass(ClassEntry type) {
    return !type.asInternalName().startsWith("java/");
  }

  boolean areNeeded() {
    return checksOnEntry || original.elementStream().anyMatch(this::needsCheck);
  }

  private boolean needsCheck(CodeElement element) {
    boolean selfIsReady = checksOnEntry || !classRewriter.hasState();
    if (element instanceof FieldInstruction field) {
      return (field.opcode() == Opcode.GETSTATIC || field.opcode() == Opcode.PUTSTATIC)
          && isProgramClass(field.owner())
          && !(selfIsReady && isOwn(field));
    } else if (element instanceof InvokeDynamicInstruction call) {
      return call.invokedynamic().bootstrap().bootstrapMethod().reference().owner().matches(LAMBDAS)
          && !call.typeSymbol().returnType().descriptorString().startsWith("Ljava/");
    }
    return element instanceof NewObjectInstruction allocation
        && isProgramClass(allocation.className())
        && !(selfIsReady && allocation.className().equals(self));
  }

  private boolean isOwn(FieldInstruction field) {
    return field.owner().equals(self) && classRewriter.fields.contains(field.name().stringValue());
  }

  @Override
  public void atStart(CodeBuilder code) {
    if (original.maxLocals() > 0) {
      // Emit a dummy store, so that the recomputed `max_locals` does not shrink. The original stack
      // map frames and debug tables may list variables that no instruction uses.
      code.aconst_null().astore(original.maxLocals());
    }
    if (checksOnEntry) {
      original.elementStream().filter(LineNumber.class::isInstance).limit(1).forEach(code);
      load(code, self).invokestatic(OWNER, CHECK, OF_CLASS);
    }
    if (hoistsChecks) {
      Set<String> checked = new TreeSet<>();
      for (CodeElement each : original) {
        if (each instanceof FieldInstruction field
            && needsCheck(field)
            && checked.add(field.owner().asInternalName())) {
          load(code, field.owner()).invokestatic(OWNER, CHECK_FIELDS, OF_CLASS);
        }
      }
    }
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    boolean checks = !hoistsChecks && needsCheck(element);
    if (element instanceof FieldInstruction field) {
      if (checks) {
        load(code, field.owner())
            .ldc(field.name().stringValue())
            .invokestatic(OWNER, CHECK, OF_FIELD);
      }
      Integer index = classRewriter.finals.get(field.name().stringValue());
      if (index != null && field.opcode() == Opcode.PUTSTATIC && isOwn(field)) {
        assign(code, field.typeSymbol(), index);
        return;
      }
    } else if (checks && element instanceof InvokeDynamicInstruction lambda) {
      code.ldc(lambda.typeSymbol().returnType()).invokestatic(OWNER, CHECK_SUPERTYPE, OF_CLASS);
    }
    code.with(element);
    // Put the check after the `new` instruction. A stack map frame may refer to the position of
    // `new`, so no code can be inserted there.
    if (checks && element instanceof NewObjectInstruction allocation) {
      load(code, allocation.className()).invokestatic(OWNER, CHECK, OF_CLASS);
    }
  }

  /// Emits a call that makes the simulator assign a static final field, in place of `putstatic`.
  /// Primitive values are passed as the bits of a `long`.
  private void assign(CodeBuilder code, ClassDesc type, int index) {
    switch (TypeKind.from(type)) {
      case BOOLEAN, BYTE, CHAR, SHORT, INT -> code.i2l();
      case FLOAT ->
          code.invokestatic(CD_Float, "floatToRawIntBits", MethodTypeDesc.of(CD_int, CD_float))
              .i2l();
      case DOUBLE ->
          code.invokestatic(
              CD_Double, "doubleToRawLongBits", MethodTypeDesc.of(CD_long, CD_double));
      case LONG, REFERENCE, VOID -> {}
    }
    ClassDesc value = type.isPrimitive() ? CD_long : CD_Object;
    code.ldc(self)
        .loadConstant(index)
        .invokestatic(OWNER, ASSIGN, MethodTypeDesc.of(CD_void, value, CD_Class, CD_int));
  }

  private CodeBuilder load(CodeBuilder code, ClassEntry type) {
    return load(code, type, classRewriter.type.majorVersion());
  }

  /// Emits code that pushes a `Class` object without initializing the class.
  ///
  /// @param version the major version of the class file that is being rewritten
  static CodeBuilder load(CodeBuilder code, ClassEntry type, int version) {
    if (version >= ClassFile.JAVA_5_VERSION) {
      return code.ldc(type);
    }
    // Older class files cannot load a class as a constant.
    return code.iconst_0()
        .anewarray(type)
        .invokevirtual(CD_Object, "getClass", MethodTypeDesc.of(CD_Class))
        .invokevirtual(CD_Class, "getComponentType", MethodTypeDesc.of(CD_Class));
  }

  @Override
  public void atEnd(CodeBuilder code) {
    original
        .findAttribute(Attributes.stackMapTable())
        .ifPresent(table -> code.with(StackMapTableAttribute.of(table.entries())));
  }
}
