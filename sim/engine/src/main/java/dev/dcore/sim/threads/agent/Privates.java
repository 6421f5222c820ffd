package dev.dcore.sim.threads.agent;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives the simulator reflective access to the JDK's private members. A lookup throws
/// `LinkageError` if the running JDK lacks the member.
public final class Privates {
  private Privates() {}

  public static Class<?> type(String name) {
    try {
      return Class.forName(name, false, ClassLoader.getPlatformClassLoader());
    } catch (ClassNotFoundException e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  public static Field field(String type, String name) {
    try {
      return makeAccessible(type(type).getDeclaredField(name));
    } catch (NoSuchFieldException e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  public static Method method(String type, String name, int parameters) {
    return findByNameAndArity(Stream.of(type(type).getDeclaredMethods()), name, parameters);
  }

  public static Constructor<?> constructor(String type, int parameters) {
    return findByNameAndArity(Stream.of(type(type).getDeclaredConstructors()), type, parameters);
  }

  public static Constructor<?> constructor(Class<?> type, Class<?>... parameters) {
    try {
      return makeAccessible(type.getDeclaredConstructor(parameters));
    } catch (NoSuchMethodException e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  private static <E extends Executable> E findByNameAndArity(
      Stream<E> candidates, String name, int parameters) {
    return makeAccessible(
        candidates
            .filter(each -> each.getName().equals(name) && each.getParameterCount() == parameters)
            .findFirst()
            .orElseThrow(() -> new NoSuchMethodError(name)));
  }

  private static <M extends AccessibleObject & Member> M makeAccessible(M member) {
    Agent.open(member.getDeclaringClass());
    member.setAccessible(true);
    return member;
  }

  public static @Nullable Object get(Field field, @Nullable Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  public static void set(Field field, Object owner, @Nullable Object value) {
    try {
      field.set(owner, value);
    } catch (IllegalAccessException e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  /// Invokes a method. If the method throws a checked exception, it is wrapped in an unchecked one.
  ///
  /// @param owner the object to call the method on, or null for a static method
  public static @Nullable Object call(
      Method method, @Nullable Object owner, @Nullable Object... arguments) {
    try {
      return method.invoke(owner, arguments);
    } catch (InvocationTargetException e) {
      throw unchecked(e.getTargetException());
    } catch (IllegalAccessException e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  public static Object create(Constructor<?> constructor, @Nullable Object... arguments) {
    try {
      return constructor.newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  public static RuntimeException unchecked(Throwable thrown) {
    if (thrown instanceof Error error) {
      throw error;
    }
    return thrown instanceof RuntimeException e ? e : new IllegalStateException(thrown);
  }
}
