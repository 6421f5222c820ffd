package dev.dcore.node.internal.base.json;

import java.io.IOException;
import java.lang.reflect.Array;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A serialization format that rejects values that would not survive a round trip. It decodes what
/// it has just encoded, and checks the copy with a [Comparison]. The default codec and the Jackson
/// codec extend it. Thread-safe.
public abstract class CheckedFormat {
  /// Maps each message class to the type used to encode it: its sealed parent if it has one, and
  /// otherwise the class itself.
  private static final ClassValue<Class<?>> WRITTEN_AS =
      new ClassValue<>() {
        @Override
        protected Class<?> computeValue(Class<?> type) {
          return type.isEnum() ? type : Variants.parentOf(type);
        }
      };

  protected CheckedFormat() {}

  /// Encodes a value without checking it.
  ///
  /// @param type the declared type. If it is sealed (see [Variants]), the output includes a type
  ///   tag for the value's class.
  protected abstract byte[] write(@Nullable Object value, Class<?> type) throws IOException;

  public abstract <T> T decode(byte[] bytes, Class<T> type) throws IOException;

  /// Whether every encodable value of this type is known to survive a round trip, so that the check
  /// can be skipped.
  protected boolean isExact(Class<?> type) {
    return false;
  }

  /// Returns whether this declared type is too general to decode. A value of such a type is encoded
  /// as if it had no declared type, and the reader must supply a concrete class.
  protected boolean leavesClassToReader(Class<?> type) {
    return false;
  }

  /// Returns the rules that exempt fields from the round-trip check. By default, no field is
  /// exempt.
  protected Comparison.Rules rules() {
    return (_, _, _) -> false;
  }

  /// Encodes a value, and checks that it decodes to an equal value of the given type.
  public final byte[] encode(Object value, Class<?> type) throws IOException {
    if (leavesClassToReader(type)) {
      return encode(value);
    }
    byte[] bytes = write(value, type);
    requireRoundTrip(value, type, bytes);
    return bytes;
  }

  /// Encodes a message that has no declared type. The reader may decode it as its own class, or as
  /// a sealed supertype. A collection's element type is unknown at run time, so each element is
  /// checked separately, as its own class.
  public final byte[] encode(@Nullable Object message) throws IOException {
    Class<?> type = classOf(message);
    byte[] bytes = write(message, WRITTEN_AS.get(type));
    if (message != null && hasOwnType(message)) {
      requireRoundTrip(message, type, bytes);
    } else {
      for (Object item : itemsOf(message)) {
        if (!isExact(classOf(item))) {
          byte[] _ = encode(item);
        }
      }
    }
    return bytes;
  }

  /// Returns true if the type is known to declare every field that occurs in the encoded bytes. The
  /// check does not decode them.
  public boolean readsAllOf(byte[] bytes, Class<?> type) {
    return false;
  }

  /// Decodes a value and encodes it again. The round-trip check is skipped, because callers only
  /// compare the result and never store it.
  public final byte[] reencode(byte[] bytes, Class<?> type) throws IOException {
    return write(decode(bytes, type), type);
  }

  private static Class<?> classOf(@Nullable Object value) {
    if (value instanceof Enum<?> constant) {
      return constant.getDeclaringClass();
    }
    return value == null ? Object.class : value.getClass();
  }

  /// Returns whether decoding the message yields an instance of the same class. That is not true of
  /// containers, or of JDK values such as a `StringBuilder`.
  private static boolean hasOwnType(Object message) {
    return message instanceof Record
        || !(message instanceof Collection
            || message instanceof Map
            || message instanceof CharSequence
            || message instanceof Number
            || message.getClass() == Object[].class
            || (!message.getClass().isArray() && isOfJdk(message.getClass())));
  }

  private void requireRoundTrip(Object value, Class<?> type, byte[] bytes) throws IOException {
    if (type.isInstance(value) && isExact(type)) {
      return;
    }
    Object copy;
    try {
      copy = decode(bytes, type);
    } catch (IOException | RuntimeException | StackOverflowError e) {
      String reason = e instanceof IOException ? e.getMessage() : e.toString();
      throw new IOException(
          "it could not be read back as " + type.getSimpleName() + ": " + reason, e);
    }
    try {
      new Comparison(rules(), this).requireEqual(value, copy);
    } catch (RuntimeException | StackOverflowError e) {
      throw new IOException("it cannot be compared with its copy: " + e, e);
    }
  }

  /// Returns the elements of a collection, array or `Optional`, or the values of a map. For
  /// anything else, returns an empty collection.
  static Collection<?> itemsOf(@Nullable Object value) {
    if (value instanceof Collection<?> items) {
      return items;
    } else if (value instanceof Map<?, ?> map) {
      return map.values();
    } else if (value instanceof Optional<?> optional) {
      return optional.stream().toList();
    } else if (value == null || !value.getClass().isArray()) {
      return List.of();
    }
    Object[] items = new Object[Array.getLength(value)];
    Arrays.setAll(items, i -> Array.get(value, i));
    return Arrays.asList(items);
  }

  static boolean isOfJdk(Class<?> type) {
    String module = type.getModule().getName();
    return module != null && (module.startsWith("java.") || module.startsWith("jdk."));
  }
}
