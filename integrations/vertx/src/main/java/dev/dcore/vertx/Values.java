package dev.dcore.vertx;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Encodes the keys and values of Vert.x maps as bytes. The first byte is a tag for the type.
///
/// ```text
/// tag           followed by
/// s             a String in UTF-8
/// y             a byte[]
/// u             the bytes of a Buffer
/// o a           a JsonObject or JsonArray, as JSON text
/// Z C B S I J   a Boolean, Character, Byte, Short, Integer or Long, big-endian
/// F D           a Float or Double, big-endian
/// c             a ClusterSerializable: the length of its class name (4 bytes), the class name,
///               and the output of writeToBuffer
/// j             any other object, in Java serialization
/// ```
///
/// Only `c` and `j` contain class names. Encoding and decoding accept only [AllowedClasses].
final class Values {
  private Values() {}

  /// Returns whether the text has no unpaired surrogates, which UTF-8 cannot represent.
  static boolean isWellFormed(String text) {
    return text.codePoints().noneMatch(each -> Character.getType(each) == Character.SURROGATE);
  }

  /// Returns the class loader with which to deserialize objects for the calling thread.
  static ClassLoader callersLoader() {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return loader == null ? Values.class.getClassLoader() : loader;
  }

  /// Like [#encode], but JSON objects that differ only in the order of fields give the same bytes.
  static byte[] encodeKey(Object key) {
    if (key instanceof JsonObject json && json.getClass() == JsonObject.class) {
      return encode(new JsonObject(sortedFields(new JsonObject(json.toBuffer()).getMap())));
    }
    if (key instanceof JsonArray json && json.getClass() == JsonArray.class) {
      return encode(new JsonArray(sortedElements(new JsonArray(json.toBuffer()).getList())));
    }
    return encode(key);
  }

  /// Returns an encoding that is the same for all equal keys. [#encodeKey] does not guarantee that:
  /// Java serialization writes a back reference for a repeated object, so its output depends on
  /// object identity. This method therefore replaces equal immutable objects within the key by a
  /// single instance.
  static byte[] canonicalKey(Object key, byte[] encoded) {
    if (!isSerialized(encoded)) {
      return encoded;
    }
    Map<Object, Object> interned = new HashMap<>();
    UnaryOperator<Object> intern =
        part -> {
          Object value = equalityKey(part);
          return value == null
              ? part
              : interned.computeIfAbsent(List.of(part.getClass(), value), _ -> part);
        };
    return tagged('j').appendBytes(serialize(key, intern)).getBytes();
  }

  /// Returns a value by which an immutable object can be compared, or null for any other object.
  private static @Nullable Object equalityKey(Object part) {
    return switch (part) {
      case String _, Number _, Boolean _, Character _, UUID _, Record _ -> part;
      default ->
          // A java.time object arrives as its serial proxy, which lacks equals, so compare its
          // bytes.
          part.getClass().getPackageName().equals("java.time")
              ? ByteBuffer.wrap(serialize(part, UnaryOperator.identity()))
              : null;
    };
  }

  static boolean isSerialized(byte[] encoded) {
    return encoded[0] == 'j';
  }

  private static Map<String, Object> sortedFields(Map<?, ?> fields) {
    Map<String, Object> sorted = new TreeMap<>();
    fields.forEach((name, value) -> sorted.put((String) name, sorted(value)));
    return sorted;
  }

  private static List<?> sortedElements(List<?> elements) {
    return elements.stream().map(Values::sorted).toList();
  }

  @SuppressWarnings("NullAway") // JSON's null passes through.
  private static Object sorted(Object json) {
    return json instanceof Map<?, ?> fields
        ? sortedFields(fields)
        : json instanceof List<?> elements ? sortedElements(elements) : json;
  }

  /// Encodes a value, starting with its type tag.
  ///
  /// @throws IllegalArgumentException if the object cannot be serialized
  static byte[] encode(Object value) {
    Buffer encoded =
        switch (value) {
          case String text when isWellFormed(text) -> tagged('s').appendBytes(text.getBytes(UTF_8));
          case byte[] bytes -> tagged('y').appendBytes(bytes);
          case Buffer buffer -> tagged('u').appendBytes(buffer.getBytes());
          case JsonObject json when json.getClass() == JsonObject.class ->
              tagged('o').appendBuffer(json.toBuffer());
          case JsonArray json when json.getClass() == JsonArray.class ->
              tagged('a').appendBuffer(json.toBuffer());
          case Boolean flag -> tagged('Z').appendByte((byte) (flag ? 1 : 0));
          case Character character -> tagged('C').appendUnsignedShort(character);
          case Byte number -> tagged('B').appendByte(number);
          case Short number -> tagged('S').appendShort(number);
          case Integer number -> tagged('I').appendInt(number);
          case Long number -> tagged('J').appendLong(number);
          case Float number -> tagged('F').appendInt(Float.floatToIntBits(number));
          case Double number -> tagged('D').appendLong(Double.doubleToLongBits(number));
          case ClusterSerializable object -> encodeClusterSerializable(object);
          default -> tagged('j').appendBytes(serialize(value, UnaryOperator.identity()));
        };
    return encoded.getBytes();
  }

  private static Buffer tagged(char type) {
    return Buffer.buffer().appendByte((byte) type);
  }

  private static Buffer encodeClusterSerializable(ClusterSerializable object) {
    var _ = constructor(object.getClass()); // Fail now if the object could not be decoded later.
    requireAllowed(object.getClass());
    byte[] name = object.getClass().getName().getBytes(UTF_8);
    Buffer content = Buffer.buffer();
    object.writeToBuffer(content);
    return tagged('c').appendInt(name.length).appendBytes(name).appendBuffer(content);
  }

  /// Refuses to write what could not be read.
  private static void requireAllowed(Class<?> type) {
    try {
      AllowedClasses.require(type);
    } catch (InvalidClassException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static byte[] serialize(Object value, UnaryOperator<Object> replacement) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream stream =
        new ObjectOutputStream(bytes) {
          {
            enableReplaceObject(true);
          }

          @Override
          protected void annotateClass(Class<?> type) {
            requireAllowed(type);
          }

          @Override
          protected @Nullable Object replaceObject(@Nullable Object part) {
            return part == null ? null : replacement.apply(part);
          }
        }) {
      stream.writeObject(value);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "a " + value.getClass().getName() + " cannot be serialized: " + e, e);
    }
    return bytes.toByteArray();
  }

  /// Decodes the output of [#encode].
  ///
  /// @throws IllegalStateException if the value's class is missing, has changed, or is not allowed
  static Object decode(byte[] encoded, ClassLoader loader) {
    Buffer rest = Buffer.buffer().appendBytes(encoded, 1, encoded.length - 1);
    try {
      return switch (encoded[0]) {
        case 's' -> rest.toString(UTF_8);
        case 'y' -> rest.getBytes();
        case 'u' -> rest;
        case 'o' -> new JsonObject(rest);
        case 'a' -> new JsonArray(rest);
        case 'Z' -> rest.getByte(0) != 0;
        case 'C' -> (char) rest.getUnsignedShort(0);
        case 'B' -> rest.getByte(0);
        case 'S' -> rest.getShort(0);
        case 'I' -> rest.getInt(0);
        case 'J' -> rest.getLong(0);
        case 'F' -> rest.getFloat(0);
        case 'D' -> rest.getDouble(0);
        case 'c' -> decodeClusterSerializable(rest, loader);
        case 'j' -> deserialize(rest.getBytes(), loader);
        default -> throw new IOException("its type " + encoded[0] + " is unknown");
      };
    } catch (IOException | ReflectiveOperationException | LinkageError e) {
      throw new IllegalStateException("an entry of the map cannot be read: " + e, e);
    }
  }

  private static Object decodeClusterSerializable(Buffer stored, ClassLoader loader)
      throws IOException, ReflectiveOperationException {
    int start = Integer.BYTES + stored.getInt(0);
    Class<?> type = Class.forName(stored.getString(Integer.BYTES, start), false, loader);
    if (!ClusterSerializable.class.isAssignableFrom(type)) {
      throw new InvalidClassException(type.getName(), "it is not ClusterSerializable");
    }
    AllowedClasses.require(type);
    ClusterSerializable object = (ClusterSerializable) constructor(type).newInstance();
    int _ = object.readFromBuffer(0, stored.getBuffer(start, stored.length()));
    return object;
  }

  static Constructor<?> constructor(Class<?> type) {
    try {
      Constructor<?> constructor = type.getDeclaredConstructor();
      if (!constructor.trySetAccessible()) {
        throw new IllegalArgumentException(
            "%s is inaccessible: open its package, as with --add-opens %s/%s=dev.dcore.vertx"
                .formatted(type.getName(), type.getModule().getName(), type.getPackageName()));
      }
      return constructor;
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException(
          type.getName() + " is ClusterSerializable, so it needs a constructor without parameters",
          e);
    }
  }

  private static Object deserialize(byte[] stored, ClassLoader loader)
      throws IOException, ClassNotFoundException {
    try (ObjectInputStream stream =
        new ObjectInputStream(new ByteArrayInputStream(stored)) {
          @Override
          protected Class<?> resolveClass(ObjectStreamClass type)
              throws IOException, ClassNotFoundException {
            Class<?> found;
            try {
              found = Class.forName(type.getName(), false, loader);
            } catch (ClassNotFoundException _) {
              found = super.resolveClass(type);
            }
            AllowedClasses.require(found);
            return found;
          }
        }) {
      return stream.readObject();
    }
  }
}
