package dev.dcore.node.internal.base.json;

import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Recognises Hibernate's proxies and similar framework objects, so that [Comparison] can compare
/// their contents. It detects them by their methods, which avoids a dependency.
final class Proxies {
  private static final String INITIALIZER = "getHibernateLazyInitializer";

  private Proxies() {}

  /// Returns whether the value is a lazy Hibernate association that has not been loaded.
  static boolean isUnloaded(@Nullable Object value) {
    return (value instanceof Collection || value instanceof Map)
        ? call(value, "wasInitialized") instanceof Boolean loaded && !loaded
        : call(call(value, INITIALIZER), "isUninitialized") instanceof Boolean unloaded && unloaded;
  }

  /// Returns the entity behind a proxy, or null for another value.
  static @Nullable Object targetOf(Object value) {
    return call(call(value, INITIALIZER), "getImplementation");
  }

  /// Returns Guava's multimaps and tables as maps, since their fields are transient or vary with
  /// the implementation. Other values are unchanged.
  static @Nullable Object contentsOf(@Nullable Object value) {
    if (value == null || !value.getClass().getPackageName().equals("com.google.common.collect")) {
      return value;
    }
    String name = value.getClass().getName();
    Object map =
        name.endsWith("Multimap")
            ? call(value, "asMap")
            : name.endsWith("Table") ? call(value, "rowMap") : null;
    return map == null ? value : map;
  }

  /// Returns whether the value can be treated as a plain instance of `type`. Its class must be a
  /// direct subclass that adds no fields, and must be either generated or an empty anonymous class.
  static boolean isTrivialSubclass(Object value, Class<?> type) {
    Class<?> actualClass = value.getClass();
    return actualClass.getSuperclass() == type
        && !CheckedFormat.isOfJdk(type)
        && !type.isEnum()
        && Fields.of(actualClass).size() == Fields.of(type).size()
        && (actualClass.isAnonymousClass()
            ? actualClass.getDeclaredMethods().length == 0
            : actualClass.getSimpleName().contains("$"));
  }

  private static @Nullable Object call(@Nullable Object owner, String method) {
    if (owner == null || owner instanceof Record || CheckedFormat.isOfJdk(owner.getClass())) {
      return null;
    }
    try {
      return Fields.call(owner.getClass().getMethod(method), owner);
    } catch (NoSuchMethodException _) {
      return null;
    }
  }
}
