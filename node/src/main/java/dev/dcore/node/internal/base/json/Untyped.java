package dev.dcore.node.internal.base.json;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Compares a value with its decoded copy when the declared type, such as `Object`, does not say
/// which class to decode. The copy then consists of plain maps, lists and scalars, and counts as
/// equal if it has the same JSON as the value. Used by [Comparison].
final class Untyped {
  private static final JsonRecords JSON = JsonRecords.MESSAGES;

  private Untyped() {}

  /// Returns whether the copy is plain data with the same JSON as the value. Null and an empty
  /// `Optional` count as equal.
  static boolean hasSameJson(@Nullable Object copy, @Nullable Object value) {
    if (value instanceof Long number && copy instanceof Integer other) {
      return number.longValue() == other.longValue(); // Fast path for the most common case.
    }
    try {
      return isPlain(copy) && treesEqual(treeOf(value), treeOf(copy));
    } catch (IOException _) {
      return false; // The default codec cannot encode this value, so it cannot be verified here.
    }
  }

  static boolean isPlain(@Nullable Object copy) {
    return switch (copy) {
      case null -> true;
      case Queue<?> _ -> false;
      case String _, Number _, Boolean _, List<?> _, Map<?, ?> _ -> true;
      default -> Mapper.isOptional(copy.getClass());
    };
  }

  /// Encodes the value and decodes it as its actual class, to check that the JSON loses nothing.
  /// Returns the decoded value. Returns null if decoding fails, or if `copy` and `value` have
  /// different JSON.
  static @Nullable Object decodeAsActualClass(Object copy, Object value, CheckedFormat format) {
    Class<?> type =
        value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    try {
      // Wrap the value and the copy in an array, so that both are encoded as if declared as Object.
      byte[] bytes = format.write(new Object[] {value, copy}, Object[].class);
      if (!(JsonRecords.EXACT.anyFrom(bytes) instanceof List<?> both)
          || !treesEqual(both.getFirst(), both.getLast())) {
        return null;
      }
      Object typed = format.decode(format.write(value, type), type);
      return type.isInstance(typed) ? typed : null;
    } catch (IOException _) {
      return null;
    }
  }

  /// Whether the copy is the JSON string for this map key.
  static boolean isEncodedKey(@Nullable Object copy, @Nullable Object key) {
    try {
      return copy instanceof String text && text.equals(JSON.writeKey(key, "it"));
    } catch (IOException _) {
      return false;
    }
  }

  private static @Nullable Object treeOf(@Nullable Object value) throws IOException {
    return JsonRecords.EXACT.anyFrom(JSON.encode(value));
  }

  /// Compares two JSON trees. A null field equals a missing field, as it does when a record is
  /// decoded.
  private static boolean treesEqual(@Nullable Object one, @Nullable Object other) {
    if (one instanceof Number a && other instanceof Number b) {
      return new BigDecimal(a.toString()).compareTo(new BigDecimal(b.toString())) == 0;
    } else if (one instanceof List<?> a && other instanceof List<?> b) {
      return a.size() == b.size()
          && IntStream.range(0, a.size()).allMatch(i -> treesEqual(a.get(i), b.get(i)));
    } else if (one instanceof Map<?, ?> a && other instanceof Map<?, ?> b) {
      return a.keySet().stream().allMatch(name -> treesEqual(a.get(name), b.get(name)))
          && b.keySet().stream().allMatch(name -> a.containsKey(name) || b.get(name) == null);
    }
    return one == null ? other == null : one.equals(other);
  }
}
