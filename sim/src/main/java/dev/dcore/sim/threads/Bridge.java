package dev.dcore.sim.threads;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The class through which patched code reaches the hooks. The JDK cannot see this package, so the
/// bridge is generated in `java.lang`: for each hook a static method, which calls an abstract one.
/// A generated subclass in this package implements those. Hooks of other packages are reached
/// through the run, since another class loader may have its own copy of them.
final class Bridge {
  static final String NAME = "java/lang/DcoreSimulation";
  static final String TYPE_NAME = "java.lang.DcoreSimulation";
  static final ClassDesc TYPE = ClassDesc.ofInternalName(NAME);

  private static final ClassDesc THREAD = describe(Thread.class);
  private static final ClassDesc CARRIER = describe(Carrier.class);
  private static final ClassDesc TARGET = ClassDesc.of(Bridge.class.getName() + "Target");
  private static final String FIELD = "target";
  private static final String FORWARD = "on_";

  /// By the first of a run's classes of further hooks.
  private static final ClassValue<AtomicReference<@Nullable Object>> FURTHER =
      new ClassValue<>() {
        @Override
        protected AtomicReference<@Nullable Object> computeValue(Class<?> type) {
          return new AtomicReference<>();
        }
      };

  /// Each hook's name and descriptor. Written once, before any class is redirected.
  private static final Set<String> DECLARED = new TreeSet<>();

  private Bridge() {}

  /// The static methods that are not private, take the carrier first, and otherwise use only types
  /// that the JDK can see.
  static List<Method> hooksIn(List<Class<?>> types) {
    return types.stream()
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(method -> !Modifier.isPrivate(method.getModifiers()) && !method.isSynthetic())
        .filter(method -> Modifier.isStatic(method.getModifiers()) && takesCarrier(method))
        .filter(method -> !typeOf(method).descriptorString().contains("Ldev/dcore/"))
        .toList();
  }

  private static boolean takesCarrier(Method method) {
    return method.getParameterCount() > 0
        && Thread.class.isAssignableFrom(method.getParameterTypes()[0]);
  }

  static boolean has(String nameAndDescriptor) {
    return DECLARED.contains(nameAndDescriptor);
  }

  static void define(List<Method> hooks) throws ReflectiveOperationException {
    hooks.forEach(hook -> DECLARED.add(hook.getName() + typeOf(hook).descriptorString()));
    MethodHandles.Lookup own = MethodHandles.lookup();
    Class<?> bridge = MethodHandles.privateLookupIn(Thread.class, own).defineClass(bridge(hooks));
    Object target = own.defineClass(target(TARGET, hooks)).getConstructor().newInstance();
    bridge.getField(FIELD).set(null, target);
  }

  /// The object that calls the hooks of these classes, for [Carrier#furtherHooks].
  static Object further(List<Class<?>> types) throws ReflectiveOperationException {
    AtomicReference<@Nullable Object> made = FURTHER.get(types.getFirst());
    Object target = made.get();
    if (target == null) {
      for (Class<?> type : types) {
        Class.forName(type.getName(), true, type.getClassLoader());
      }
      ClassDesc name = ClassDesc.of(types.getFirst().getName() + "Target");
      target =
          MethodHandles.privateLookupIn(types.getFirst(), MethodHandles.lookup())
              .defineClass(target(name, hooksIn(types)))
              .getConstructor()
              .newInstance();
      made.set(target);
    }
    return target;
  }

  /// The type of the bridge's static method for this hook.
  static MethodTypeDesc typeOf(Method hook) {
    return describe(hook).dropParameterTypes(0, 1);
  }

  private static byte[] bridge(List<Method> hooks) {
    return ClassFile.of()
        .build(
            TYPE,
            type -> {
              type.withFlags(ClassFile.ACC_PUBLIC | ClassFile.ACC_ABSTRACT);
              type.withField(FIELD, TYPE, ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC);
              constructor(type, CD_Object);
              hooks.forEach(hook -> declare(type, hook));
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
          if (hook.getName().startsWith(InitializationHooks.CHECK)) {
            // Programs make this check all the time, so its usual case is a single load.
            code.aload(0).invokevirtual(CD_Class, "getClassData", MethodTypeDesc.of(CD_Object));
            code.ifThen(Opcode.IFNULL, CodeBuilder::return_);
          }
          code.getstatic(TYPE, FIELD, TYPE);
          code.invokestatic(THREAD, "currentCarrierThread", MethodTypeDesc.of(THREAD));
          load(code, called, 0);
          code.invokevirtual(TYPE, forward, forwarded).return_(TypeKind.from(called.returnType()));
        });
  }

  private static byte[] target(ClassDesc name, List<Method> hooks) {
    return ClassFile.of()
        .build(
            name,
            type -> {
              type.withFlags(ClassFile.ACC_PUBLIC | ClassFile.ACC_FINAL).withSuperclass(TYPE);
              constructor(type, TYPE);
              for (Method hook : hooks) {
                MethodTypeDesc forwarded = typeOf(hook).insertParameterTypes(0, THREAD);
                type.withMethodBody(
                    FORWARD + hook.getName(),
                    forwarded,
                    ClassFile.ACC_PUBLIC,
                    code -> forward(code, hook, name.equals(TARGET) && isFurther(hook)));
              }
            });
  }

  private static boolean isFurther(Method hook) {
    return !hook.getDeclaringClass().getPackageName().equals(Bridge.class.getPackageName());
  }

  private static void forward(CodeBuilder code, Method hook, boolean throughRun) {
    TypeKind result = TypeKind.from(hook.getReturnType());
    if (hook.getParameterTypes()[0] == Carrier.class) {
      Label inside = code.newLabel();
      code.aload(1).invokestatic(CARRIER, "of", MethodTypeDesc.of(CARRIER, THREAD));
      code.dup().ifnonnull(inside);
      if (result != TypeKind.VOID) {
        code.aconst_null();
      }
      code.return_(result).labelBinding(inside);
    } else {
      code.aload(1);
    }
    if (throughRun) {
      code.getfield(CARRIER, "furtherHooks", CD_Object).checkcast(TYPE).aload(1);
      load(code, typeOf(hook), 2);
      code.invokevirtual(
          TYPE, FORWARD + hook.getName(), typeOf(hook).insertParameterTypes(0, THREAD));
    } else {
      load(code, typeOf(hook), 2);
      code.invokestatic(describe(hook.getDeclaringClass()), hook.getName(), describe(hook));
    }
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

  static void constructor(ClassBuilder type, ClassDesc parent) {
    type.withMethodBody(
        INIT_NAME,
        MTD_void,
        ClassFile.ACC_PUBLIC,
        code -> code.aload(0).invokespecial(parent, INIT_NAME, MTD_void).return_());
  }

  private static ClassDesc describe(Class<?> type) {
    return type.describeConstable().orElseThrow();
  }

  static MethodTypeDesc describe(Method method) {
    return MethodType.methodType(method.getReturnType(), method.getParameterTypes())
        .describeConstable()
        .orElseThrow();
  }
}
