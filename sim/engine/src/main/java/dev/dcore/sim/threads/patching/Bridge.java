package dev.dcore.sim.threads.patching;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_Object;

import dev.dcore.sim.threads.agent.ClassFiles;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Generates the class through which patched code calls the simulator's hooks. The JDK's classes
/// cannot see this package, so the bridge is defined in `java.lang`.
///
/// For each hook, the bridge has a static method and an abstract method. Patched code calls the
/// static method, which calls the abstract one on the *target*. The target is an instance of a
/// generated subclass, and forwards the call to the hook.
public final class Bridge {
  static final String NAME = "java/lang/DcoreSimulation";
  public static final String TYPE_NAME = "java.lang.DcoreSimulation";
  public static final ClassDesc TYPE = ClassDesc.ofInternalName(NAME);

  public static final ClassDesc THREAD = ClassFiles.describe(Thread.class);
  private static final String FIELD = "target";

  /// The prefix of the abstract methods.
  public static final String FORWARD = "on_";

  /// The name prefix of the hooks that initialize a class. The bridge skips these hooks if the
  /// class is already initialized.
  public static final String CHECK = "requireInitialized";

  /// The name prefix of the race detector's hooks.
  private static final String RACE = "race";

  private static final ClassDesc LOADER = ClassFiles.describe(ClassLoader.class);

  /// Each hook's name and descriptor. Written once, before any class is redirected.
  private static final Set<String> DECLARED = new TreeSet<>();

  private Bridge() {}

  /// Returns the hooks in these classes. A hook is a non-private static method whose first
  /// parameter is a `Thread`, and whose signature has no other dcore type.
  public static List<Method> hooksIn(List<Class<?>> types) {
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

  public static boolean has(String nameAndDescriptor) {
    return DECLARED.contains(nameAndDescriptor);
  }

  /// Defines the bridge class, and returns the static field in which the caller must store the
  /// target.
  public static Field define(List<Method> hooks) throws ReflectiveOperationException {
    hooks.forEach(hook -> DECLARED.add(hook.getName() + typeOf(hook).descriptorString()));
    return MethodHandles.privateLookupIn(Thread.class, MethodHandles.lookup())
        .defineClass(bridge(hooks))
        .getField(FIELD);
  }

  /// The type of the bridge's static method for this hook.
  public static MethodTypeDesc typeOf(Method hook) {
    return ClassFiles.describe(hook).dropParameterTypes(0, 1);
  }

  private static byte[] bridge(List<Method> hooks) {
    return ClassFile.of()
        .build(
            TYPE,
            type -> {
              type.withFlags(ClassFile.ACC_PUBLIC | ClassFile.ACC_ABSTRACT);
              type.withField(FIELD, TYPE, ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC);
              ClassFiles.constructor(type, CD_Object);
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
          if (hook.getName().startsWith(CHECK)) {
            // These hooks are called very often, so return at once if no initialization is pending.
            // The simulator stores a pending initialization in the `classData` field of the class.
            code.aload(0).invokevirtual(CD_Class, "getClassData", MethodTypeDesc.of(CD_Object));
            code.ifThen(Opcode.IFNULL, CodeBuilder::return_);
          }
          if (hook.getName().startsWith(RACE) && hook.getReturnType() == void.class) {
            // These hooks are all over `java.util.concurrent`, and must not slow other threads
            // down. A carrier's class is never one of the JDK's.
            code.invokestatic(THREAD, "currentCarrierThread", MethodTypeDesc.of(THREAD))
                .invokevirtual(CD_Object, "getClass", MethodTypeDesc.of(CD_Class))
                .invokevirtual(CD_Class, "getClassLoader", MethodTypeDesc.of(LOADER))
                .ifThen(Opcode.IFNULL, CodeBuilder::return_);
          }
          code.getstatic(TYPE, FIELD, TYPE);
          code.invokestatic(THREAD, "currentCarrierThread", MethodTypeDesc.of(THREAD));
          ClassFiles.load(code, called, 0);
          code.invokevirtual(TYPE, forward, forwarded).return_(TypeKind.from(called.returnType()));
        });
  }
}
