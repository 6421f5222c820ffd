package dev.dcore.checks.released;

import static java.lang.invoke.MethodType.methodType;

import dev.dcore.kernel.released.ExportedClasses;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.JUnitException;

/// Has the JVM resolve each public member of a release against the current classes, by name and
/// descriptor, as it would when linking a compiled program. This check is independent of the
/// recorded API listings.
///
/// @param linked the number of members that resolved
record Linkage(int linked, List<String> failures) {
  private static final ClassLoader TODAY = Linkage.class.getClassLoader();

  /// @param lib the jars of the release
  static Linkage of(Path lib) throws IOException, ClassNotFoundException {
    List<URL> urls = new ArrayList<>();
    for (Path jar : ModulePath.jarsIn(lib)) {
      urls.add(jar.toUri().toURL());
    }
    // The JUnit extensions need JUnit, which a release does not bundle.
    for (Class<?> junit : List.of(Test.class, JUnitException.class)) {
      urls.add(junit.getProtectionDomain().getCodeSource().getLocation());
    }
    int linked = 0;
    List<String> failures = new ArrayList<>();
    try (URLClassLoader release =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      for (Class<?> type : exported(lib, release)) {
        for (Member member : members(type)) {
          try {
            var _ = resolve(type, member);
            linked++;
          } catch (ReflectiveOperationException | TypeNotPresentException e) {
            failures.add(type.getName() + ": " + member + ": " + e);
          }
        }
      }
    }
    return new Linkage(linked, failures);
  }

  private static List<Class<?>> exported(Path lib, ClassLoader release)
      throws IOException, ClassNotFoundException {
    List<Class<?>> types = new ArrayList<>();
    for (Path jar : ModulePath.jarsIn(lib)) {
      if (jar.getFileName().toString().startsWith("dcore-")) {
        types.addAll(ExportedClasses.of(jar, release));
      }
    }
    return types.stream().filter(Linkage::isPublic).toList();
  }

  private static boolean isPublic(Class<?> type) {
    Class<?> outer = type.getDeclaringClass();
    return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
  }

  /// Includes bridge methods and inherited members, except those declared by the JDK or a library.
  private static List<Member> members(Class<?> type) {
    return Stream.<Member[]>of(type.getConstructors(), type.getMethods(), type.getFields())
        .flatMap(Stream::of)
        .filter(each -> each.getDeclaringClass().getName().startsWith("dev.dcore."))
        .toList();
  }

  private static MethodHandle resolve(Class<?> released, Member member)
      throws ReflectiveOperationException {
    Class<?> type = Class.forName(released.getName(), false, TODAY);
    if (type.isInterface() != released.isInterface()) {
      throw new NoSuchMethodException("calls of a class and of an interface link differently");
    }
    MethodHandles.Lookup lookup = MethodHandles.publicLookup();
    String name = member.getName();
    boolean isStatic = Modifier.isStatic(member.getModifiers());
    return switch (member) {
      case Field field -> {
        Class<?> value = today(field.getType()).returnType();
        yield isStatic
            ? lookup.findStaticGetter(type, name, value)
            : lookup.findGetter(type, name, value);
      }
      case Method method -> {
        MethodType signature = today(method.getReturnType(), method.getParameterTypes());
        yield isStatic
            ? lookup.findStatic(type, name, signature)
            : lookup.findVirtual(type, name, signature);
      }
      default ->
          lookup.findConstructor(
              type, today(void.class, ((Constructor<?>) member).getParameterTypes()));
    };
  }

  private static MethodType today(Class<?> result, Class<?>... parameters) {
    String descriptor = methodType(result, parameters).toMethodDescriptorString();
    return MethodType.fromMethodDescriptorString(descriptor, TODAY);
  }
}
