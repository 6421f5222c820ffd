package dev.dcore.node.internal.base.json;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingDeque;
import org.jspecify.annotations.Nullable;

/// Instantiates the collection or map type that a field declares, for [Mapper]. Sorted containers
/// use natural ordering, because JSON does not carry a comparator.
@SuppressWarnings({"unchecked", "rawtypes"}) // The caller has read the items as the declared types.
final class Containers {
  /// The default implementations. For a field declared as an interface, the first class that
  /// implements the interface is used.
  private static final List<Class<?>> IMPLEMENTATIONS =
      List.of(
          ArrayList.class,
          LinkedHashSet.class,
          LinkedHashMap.class,
          TreeSet.class,
          TreeMap.class,
          LinkedList.class,
          ConcurrentHashMap.class,
          ConcurrentSkipListMap.class,
          LinkedBlockingDeque.class);

  private Containers() {}

  /// Creates a collection of the declared type that holds the items.
  ///
  /// @param item the declared class of the items
  /// @param where the value's location, for error messages
  static Object collection(Class<?> type, Class<?> item, List<@Nullable Object> items, String where)
      throws IOException {
    try {
      Collection container =
          type == EnumSet.class ? EnumSet.noneOf((Class) item) : (Collection) empty(type);
      container.addAll(items);
      return container;
    } catch (ReflectiveOperationException | RuntimeException e) {
      throw new IOException(where + " is a list, which is not a valid " + type.getSimpleName(), e);
    }
  }

  /// Creates a map of the declared type that holds the entries.
  ///
  /// @param key the declared class of the keys
  /// @param where the value's location, for error messages
  static Object map(
      Class<?> type, Class<?> key, Map<@Nullable Object, @Nullable Object> entries, String where)
      throws IOException {
    try {
      Map container = type == EnumMap.class ? new EnumMap(key) : (Map) empty(type);
      container.putAll(entries);
      return container;
    } catch (ReflectiveOperationException | RuntimeException e) {
      throw new IOException(
          where + " is an object, which is not a valid " + type.getSimpleName(), e);
    }
  }

  private static Object empty(Class<?> type) throws ReflectiveOperationException {
    Class<?> concrete =
        IMPLEMENTATIONS.stream().filter(type::isAssignableFrom).findFirst().orElse(type);
    return concrete.getConstructor().newInstance();
  }
}
