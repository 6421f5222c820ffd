package dev.dcore.postgres.relay;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An object of Testcontainers. Each run has its own copy of that library, in any version, so only
/// reflection can reach it.
record Reflected(Object object) {
  /// Returns the object's class, followed by its superclasses.
  Stream<Class<?>> types() {
    return Stream.iterate(object.getClass(), Objects::nonNull, Class::getSuperclass);
  }

  Field field(String name) {
    Field field =
        types()
            .flatMap(type -> Stream.of(type.getDeclaredFields()))
            .filter(each -> each.getName().equals(name) && isOfLibrary(each.getDeclaringClass()))
            .findFirst()
            .orElseThrow(() -> unsupported(name));
    field.setAccessible(true);
    return field;
  }

  @Nullable Object get(String field) throws IllegalAccessException {
    return field(field).get(object);
  }

  /// Calls the library's method, or the user's override of it.
  @Nullable Object call(String name, @Nullable Object... arguments)
      throws ReflectiveOperationException {
    Method method =
        types()
            .filter(Reflected::isOfLibrary)
            .flatMap(type -> Stream.of(type.getDeclaredMethods()))
            .filter(it -> it.getName().equals(name) && it.getParameterCount() == arguments.length)
            .findFirst()
            .orElseThrow(() -> unsupported(name));
    method.setAccessible(true);
    return method.invoke(object, arguments);
  }

  static boolean isOfLibrary(Class<?> type) {
    return type.getName().startsWith("org.testcontainers.");
  }

  private static UnsupportedOperationException unsupported(String member) {
    return new UnsupportedOperationException(
        "uses a container or a version of Testcontainers that has no " + member);
  }
}
