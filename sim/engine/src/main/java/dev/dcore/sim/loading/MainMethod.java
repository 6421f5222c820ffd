package dev.dcore.sim.loading;

import dev.dcore.sim.base.Openings;
import dev.dcore.sim.threads.jvm.JdkStatics;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// A program's `main` method, in any form that the `java` launcher accepts (JEP 512). It may be
/// static or not, and may omit the arguments.
public record MainMethod(Class<?> type, Method method) {
  /// Finds a declared or inherited `main`, preferring one that takes arguments.
  public static Optional<MainMethod> of(Class<?> type) {
    Stream<Method> declared =
        Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
            .flatMap(each -> Stream.of(each.getDeclaredMethods()));
    List<Method> candidates =
        Stream.concat(declared, Stream.of(type.getMethods()))
            .filter(each -> each.getName().equals("main") && each.getReturnType() == void.class)
            .filter(each -> !Modifier.isPrivate(each.getModifiers()))
            .toList();
    return candidates.stream()
        .filter(each -> Arrays.equals(each.getParameterTypes(), new Class<?>[] {String[].class}))
        .findFirst()
        .or(() -> candidates.stream().filter(each -> each.getParameterCount() == 0).findFirst())
        .map(method -> new MainMethod(type, method));
  }

  /// Like [#of], but falls back to the first [#seeded] method.
  public static Optional<MainMethod> orSeeded(Class<?> type) {
    return of(type).or(() -> seeded(type).stream().findFirst());
  }

  /// Returns the methods that are annotated with `@Seeds` and take the seed as a `long`, sorted by
  /// name. `dcore sim run` can launch such a method in place of `main`.
  public static List<MainMethod> seeded(Class<?> type) {
    return Stream.of(type.getDeclaredMethods())
        .filter(each -> Arrays.equals(each.getParameterTypes(), new Class<?>[] {long.class}))
        .filter(each -> Stream.of(each.getAnnotations()).anyMatch(MainMethod::isSeeds))
        .sorted(Comparator.comparing(Method::getName))
        .map(method -> new MainMethod(type, method))
        .toList();
  }

  private static boolean isSeeds(Annotation annotation) {
    return annotation.annotationType().getName().equals("dev.dcore.sim.junit.Seeds");
  }

  public boolean takesSeed() {
    return List.of(method.getParameterTypes()).contains(long.class);
  }

  public boolean isStatic() {
    return Modifier.isStatic(method.getModifiers());
  }

  /// Returns why the method cannot be launched, or an empty string if it can.
  public String obstacle() {
    boolean instantiable =
        !Modifier.isAbstract(type.getModifiers())
            && Stream.of(type.getDeclaredConstructors())
                .anyMatch(
                    each ->
                        each.getParameterCount() == 0 && !Modifier.isPrivate(each.getModifiers()));
    return isStatic() || instantiable
        ? ""
        : "make main static, or give "
            + type.getSimpleName()
            + " a constructor without parameters that is not private";
  }

  /// Calls the method through a method handle. A reflective call could put a native frame on the
  /// stack. Simulated threads are virtual threads, and such a frame would prevent them from being
  /// suspended when they block.
  public void launch(long seed, String... arguments) throws Exception {
    JdkStatics.onLaunch();
    try {
      Class<?> _ = Class.forName(type.getName(), true, type.getClassLoader());
      Openings.access(method);
      MethodHandle call = MethodHandles.lookup().unreflect(method).asFixedArity();
      if (!isStatic()) {
        Constructor<?> constructor = type.getDeclaredConstructor();
        Openings.access(constructor);
        call = call.bindTo(MethodHandles.lookup().unreflectConstructor(constructor).invoke());
      }
      if (method.getParameterCount() == 0) {
        call.invoke();
      } else if (takesSeed()) {
        call.invoke(seed);
      } else {
        call.invoke(arguments);
      }
    } catch (Exception | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new UndeclaredThrowableException(e);
    }
  }
}
