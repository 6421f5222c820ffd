import java.util.*;
import java.util.function.Supplier;

/// A generated value, with the types as which it is written and read.
record Sample(String name, boolean jackson, Supplier<Object> value, Class<?> written, Class<?> read) {
  /// Describes what a bean's users can see. The codec never calls it, unlike `toString`.
  interface Shown {
    String show();
  }

  static String show(Object value) {
    return switch (value) {
      case Shown shown -> shown.show();
      case Collection<?> items -> items.stream().map(Sample::show).toList().toString();
      case Map<?, ?> map -> map.keySet() + show(map.values());
      case Optional<?> optional -> optional.map(Sample::show).toString();
      case null, default -> String.valueOf(value);
    };
  }
}
