package dev.dcore.sim.threads.install;

import static java.lang.constant.ConstantDescs.CD_Object;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.agent.ClassFiles;
import dev.dcore.sim.threads.patching.Bridge;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Generates the classes that connect patched JDK code to the simulator's hook methods. The JDK
/// calls the [Bridge], and a *target* is a generated subclass of the bridge that forwards each call
/// to its hook.
///
/// The main target calls the engine's own hooks directly. They are package-private, so it is a
/// chain of subclasses, one in each package. It cannot call the other hooks, called *external*,
/// because different runs may load them through different class loaders. External hooks therefore
/// get a second target. That target is stored in the run's [Carrier], where the main target looks
/// it up on each call.
final class BridgeTargets {
  private static final ClassDesc CARRIER = ClassFiles.describe(Carrier.class);

  /// Caches the target for a list of external hook classes, keyed by the first class.
  private static final ClassValue<AtomicReference<@Nullable Object>> EXTERNAL_TARGETS =
      new ClassValue<>() {
        @Override
        protected AtomicReference<@Nullable Object> computeValue(Class<?> type) {
          return new AtomicReference<>();
        }
      };

  private BridgeTargets() {}

  static void install(List<Method> hooks) throws ReflectiveOperationException {
    Field field = Bridge.define(hooks);
    Map<String, List<Method>> byPackage = new TreeMap<>();
    for (Method hook : hooks) {
      byPackage.computeIfAbsent(hostOf(hook).getPackageName(), _ -> new ArrayList<>()).add(hook);
    }
    Class<?> type = field.getDeclaringClass();
    for (List<Method> group : byPackage.values()) {
      Class<?> host = hostOf(group.getFirst());
      ClassDesc name = ClassDesc.of(host.getPackageName(), "BridgeTarget");
      type =
          MethodHandles.privateLookupIn(host, MethodHandles.lookup())
              .defineClass(target(name, ClassFiles.describe(type), group, true));
    }
    field.set(null, type.getConstructor().newInstance());
  }

  /// Returns the target that forwards to the hooks in these classes, and generates it on first use.
  /// The result is meant for [Carrier#externalHooks].
  static Object externalTarget(List<Class<?>> types) throws ReflectiveOperationException {
    AtomicReference<@Nullable Object> cached = EXTERNAL_TARGETS.get(types.getFirst());
    Object target = cached.get();
    if (target == null) {
      for (Class<?> type : types) {
        Class.forName(type.getName(), true, type.getClassLoader());
      }
      ClassDesc name = ClassDesc.of(types.getFirst().getName() + "Target");
      target =
          MethodHandles.privateLookupIn(types.getFirst(), MethodHandles.lookup())
              .defineClass(target(name, Bridge.TYPE, Bridge.hooksIn(types), false))
              .getConstructor()
              .newInstance();
      cached.set(target);
    }
    return target;
  }

  private static byte[] target(
      ClassDesc name, ClassDesc parent, List<Method> hooks, boolean isMain) {
    return ClassFile.of()
        .build(
            name,
            type -> {
              type.withFlags(ClassFile.ACC_PUBLIC).withSuperclass(parent);
              ClassFiles.constructor(type, parent);
              for (Method hook : hooks) {
                MethodTypeDesc forwarded =
                    Bridge.typeOf(hook).insertParameterTypes(0, Bridge.THREAD);
                type.withMethodBody(
                    Bridge.FORWARD + hook.getName(),
                    forwarded,
                    ClassFile.ACC_PUBLIC,
                    code -> forward(code, hook, isMain && isExternal(hook)));
              }
            });
  }

  /// Returns a class of the package from which the main target forwards to the hook.
  private static Class<?> hostOf(Method hook) {
    return isExternal(hook) ? Carrier.class : hook.getDeclaringClass();
  }

  private static boolean isExternal(Method hook) {
    return !hook.getDeclaringClass().getPackageName().startsWith(Carrier.class.getPackageName());
  }

  /// Emits the body of one forwarding method. If the hook takes a `Carrier` and the calling thread
  /// is not part of a run, the generated code returns without calling the hook.
  ///
  /// @param viaCarrier whether to forward to the carrier's target instead of calling the hook
  private static void forward(CodeBuilder code, Method hook, boolean viaCarrier) {
    TypeKind result = TypeKind.from(hook.getReturnType());
    if (hook.getParameterTypes()[0] == Carrier.class) {
      Label insideRun = code.newLabel();
      code.aload(1).invokestatic(CARRIER, "of", MethodTypeDesc.of(CARRIER, Bridge.THREAD));
      code.dup().ifnonnull(insideRun);
      if (result != TypeKind.VOID) {
        code.aconst_null();
      }
      code.return_(result).labelBinding(insideRun);
    } else {
      code.aload(1);
    }
    if (viaCarrier) {
      code.getfield(CARRIER, "externalHooks", CD_Object).checkcast(Bridge.TYPE).aload(1);
      ClassFiles.load(code, Bridge.typeOf(hook), 2);
      code.invokevirtual(
          Bridge.TYPE,
          Bridge.FORWARD + hook.getName(),
          Bridge.typeOf(hook).insertParameterTypes(0, Bridge.THREAD));
    } else {
      ClassFiles.load(code, Bridge.typeOf(hook), 2);
      code.invokestatic(
          ClassFiles.describe(hook.getDeclaringClass()), hook.getName(), ClassFiles.describe(hook));
    }
    code.return_(result);
  }
}
