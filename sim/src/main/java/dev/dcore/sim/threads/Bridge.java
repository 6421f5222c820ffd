package dev.dcore.sim.threads;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;

/// The class through which patched code reaches the hooks. The JDK cannot see this package, so the
/// bridge is generated in `java.lang`: for each hook a static method, which calls an abstract one.
/// A generated subclass in this package implements those.
final class Bridge {
  static final String NAME = "java/lang/DcoreSimulation";
  static final String TYPE_NAME = "java.lang.DcoreSimulation";
  static final ClassDesc TYPE = ClassDesc.ofInternalName(NAME);

  /// The methods that are not private and whose first parameter is the carrier.
  static final List<Method> HOOKS =
      Stream.of(ThreadHooks.class, SourceHooks.class, OutsideHooks.class)
          .flatMap(type -> Stream.of(type.getDeclaredMethods()))
          .filter(method -> !Modifier.isPrivate(method.getModifiers()) && !method.isSynthetic())
          .toList();

  private static final ClassDesc THREAD = describe(Thread.class);
  private static final ClassDesc CARRIER = describe(Carrier.class);
  private static final ClassDesc TARGET = ClassDesc.of(Bridge.class.getName() + "Target");
  private static final String FIELD = "target";
  private static final String FORWARD = "on_";

  private Bridge() {}

  static void define() throws ReflectiveOperationException {
    MethodHandles.Lookup own = MethodHandles.lookup();
    Class<?> bridge = MethodHandles.privateLookupIn(Thread.class, own).defineClass(bridge());
    Object target = own.defineClass(target()).getConstructor().newInstance();
    bridge.getField(FIELD).set(null, target);
  }

  /// The type of the bridge's static method for this hook.
  static MethodTypeDesc typeOf(Method hook) {
    return describe(hook).dropParameterTypes(0, 1);
  }

  private static byte[] bridge() {
    return ClassFile.of()
        .build(
            TYPE,
            type -> {
              type.withFlags(ClassFile.ACC_PUBLIC | ClassFile.ACC_ABSTRACT);
              type.withField(FIELD, TYPE, ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC);
              constructor(type, CD_Object);
              HOOKS.forEach(hook -> declare(type, hook));
            });
  }

  private static void declare(ClassBuilder type, Method hook) {
    MethodTypeDesc called = typeOf(hook);
    MethodTypeDesc forwarded = called.insertParameterTypes(0, THREAD);
    String forward = FORWARD + hook.getName();
    type.withMethod(forward, forwarded, ClassFile.ACC_PUBLIC | ClassFile.ACC_ABSTRACT, _ -> {});
    type.withMethodBody(
        hook.getName(),
        called,
        ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC,
        code -> {
          code.getstatic(TYPE, FIELD, TYPE);
          code.invokestatic(THREAD, "currentCarrierThread", MethodTypeDesc.of(THREAD));
          load(code, called, 0);
          code.invokevirtual(TYPE, forward, forwarded).return_(TypeKind.from(called.returnType()));
        });
  }

  private static byte[] target() {
    return ClassFile.of()
        .build(
            TARGET,
            type -> {
              type.withFlags(ClassFile.ACC_PUBLIC | ClassFile.ACC_FINAL).withSuperclass(TYPE);
              constructor(type, TYPE);
              for (Method hook : HOOKS) {
                MethodTypeDesc forwarded = typeOf(hook).insertParameterTypes(0, THREAD);
                type.withMethodBody(
                    FORWARD + hook.getName(),
                    forwarded,
                    ClassFile.ACC_PUBLIC,
                    code -> forward(code, hook));
              }
            });
  }

  private static void forward(CodeBuilder code, Method hook) {
    TypeKind result = TypeKind.from(hook.getReturnType());
    if (hook.getParameterTypes()[0] == Carrier.class) {
      Label inside = code.newLabel();
      code.aload(1).instanceOf(CARRIER).ifne(inside);
      if (result != TypeKind.VOID) {
        code.aconst_null();
      }
      code.return_(result).labelBinding(inside).aload(1).checkcast(CARRIER);
    } else {
      code.aload(1);
    }
    load(code, typeOf(hook), 2);
    code.invokestatic(describe(hook.getDeclaringClass()), hook.getName(), describe(hook));
    code.return_(result);
  }

  /// Pushes the local variables from this slot on, as the arguments of such a method.
  static void load(CodeBuilder code, MethodTypeDesc method, int firstSlot) {
    int slot = firstSlot;
    for (ClassDesc parameter : method.parameterList()) {
      TypeKind kind = TypeKind.from(parameter).asLoadable();
      code.loadLocal(kind, slot);
      slot += kind.slotSize();
    }
  }

  private static void constructor(ClassBuilder type, ClassDesc parent) {
    type.withMethodBody(
        INIT_NAME,
        MTD_void,
        ClassFile.ACC_PUBLIC,
        code -> code.aload(0).invokespecial(parent, INIT_NAME, MTD_void).return_());
  }

  private static ClassDesc describe(Class<?> type) {
    return type.describeConstable().orElseThrow();
  }

  private static MethodTypeDesc describe(Method method) {
    return MethodType.methodType(method.getReturnType(), method.getParameterTypes())
        .describeConstable()
        .orElseThrow();
  }
}
