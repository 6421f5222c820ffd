package dev.dcore.sim.threads.classes;

import dev.dcore.sim.threads.patching.Bridge;
import dev.dcore.sim.threads.patching.Patch;
import dev.dcore.sim.threads.patching.Redirects;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import org.jspecify.annotations.Nullable;

/// Hooks into the JDK's method handle lookups; see [Patch]. The simulator redirects calls to
/// certain JDK methods to its own replacements ([Redirects]). These hooks make a lookup of such a
/// method return a handle to the replacement. That also covers reflection, which the JDK implements
/// with method handles. A hook returns null to let the normal lookup proceed.
///
/// A handle may be created outside a simulation and later used inside one, so these hooks apply on
/// every thread.
@SuppressWarnings("UnusedVariable") // A hook must declare leading parameters that it ignores.
final class HandleHooks {
  private static final String LOOKUP = "java/lang/invoke/MethodHandles$Lookup.";
  private static final String NAME_AND_TYPE = "Ljava/lang/String;Ljava/lang/invoke/MethodType;)";

  private HandleHooks() {}

  @Patch(LOOKUP + "findStatic(Ljava/lang/Class;" + NAME_AND_TYPE)
  static @Nullable MethodHandle findStaticMethod(
      Thread carrier, Object lookup, Class<?> owner, String name, MethodType type)
      throws ReflectiveOperationException {
    String hook = Redirects.hookOf(owner, name);
    return hook == null ? null : handle(hook, type);
  }

  @Patch(LOOKUP + "findVirtual(Ljava/lang/Class;" + NAME_AND_TYPE)
  static @Nullable MethodHandle findVirtualMethod(
      Thread carrier, Object lookup, Class<?> owner, String name, MethodType type)
      throws ReflectiveOperationException {
    String hook = Redirects.hookOf(owner, name);
    return hook == null ? null : handle(hook, type.insertParameterTypes(0, owner));
  }

  @Patch(LOOKUP + "bind(Ljava/lang/Object;" + NAME_AND_TYPE)
  static @Nullable MethodHandle bindMethod(
      Thread carrier, Object lookup, Object receiver, String name, MethodType type)
      throws ReflectiveOperationException {
    MethodHandle found = findVirtualMethod(carrier, lookup, receiver.getClass(), name, type);
    return found == null ? null : found.bindTo(receiver);
  }

  @Patch(LOOKUP + "unreflect(Ljava/lang/reflect/Method;)")
  static @Nullable MethodHandle unreflectMethod(Thread carrier, Object lookup, Method method)
      throws ReflectiveOperationException {
    Class<?> owner = method.getDeclaringClass();
    String hook = Redirects.hookOf(owner, method.getName());
    if (hook == null) {
      return null;
    }
    MethodType type = MethodType.methodType(method.getReturnType(), method.getParameterTypes());
    boolean isStatic = Modifier.isStatic(method.getModifiers());
    return handle(hook, isStatic ? type : type.insertParameterTypes(0, owner));
  }

  private static @Nullable MethodHandle handle(String hook, MethodType type)
      throws ReflectiveOperationException {
    return Bridge.has(hook.concat(type.descriptorString()))
        ? MethodHandles.publicLookup()
            .findStatic(Class.forName(Bridge.TYPE_NAME, false, null), hook, type)
        : null;
  }
}
