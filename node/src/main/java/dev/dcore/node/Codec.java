package dev.dcore.node;

import dev.dcore.kernel.annotations.ExtensionPoint;
import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/// Serializes and deserializes messages, jobs and replicated values. A reader's codec must
/// understand the writer's. Implementations must be thread-safe.
@ExtensionPoint
public interface Codec {
  /// The default codec, which uses JSON and needs no schema. It supports records of strings,
  /// numbers, booleans, enums, dates, arrays, collections, maps, nested records and sealed
  /// interfaces. It rejects a value that would not decode to an equal value; fields of type
  /// `Object` are compared as JSON. The receiver skips unknown fields, reads missing fields as null
  /// or zero, and rejects a field of the wrong type.
  @SuppressWarnings("ClassInitializationDeadlock") // Nothing else can initialize JsonCodec.
  Codec JSON_RECORDS = new JsonCodec(Object.class);

  /// Serializes a message.
  ///
  /// @param message the message, or null if a handler returned no response
  /// @throws IOException if this codec cannot serialize the message. The exception should say why
  ///   in one sentence
  byte[] encode(@Nullable Object message) throws IOException;

  /// Serializes a value for a queue, topic or replicated type whose readers will pass `type` to
  /// [#decode]. By default, this ignores the type.
  ///
  /// @throws IOException if the value could not be read back as this type. The exception should say
  ///   why in one sentence
  default byte[] encode(Object value, Class<?> type) throws IOException {
    return encode(value);
  }

  /// Deserializes a message.
  ///
  /// The bytes may contain fields that the type does not declare, for example if a newer version of
  /// the program wrote them. Such fields must not be lost when this program updates a stored value.
  /// If the format is JSON, plain or gzipped, the library preserves them, so the codec should
  /// ignore them. A codec for any other format must either keep them in the decoded object or
  /// throw.
  ///
  /// @throws IOException if the bytes are not a value of this type. The exception should say why in
  ///   one sentence
  <T> T decode(byte[] bytes, Class<T> type) throws IOException;

  /// Returns a codec for a generic type, such as `List<Order>`. When the returned codec is passed
  /// the raw class, such as `List.class`, it uses the full generic type instead.
  ///
  /// @throws IllegalArgumentException if this codec does not support generic types. The default
  ///   implementation always throws
  default Codec forType(Type type) {
    throw new IllegalArgumentException(
        "the codec cannot read "
            + type.getTypeName()
            + "; wrap it in a record, or implement Codec.forType");
  }

  /// Returns a codec that compresses messages larger than `aboveBytes`. It reads both compressed
  /// and uncompressed messages, so nodes can use different thresholds.
  static Codec compressing(Codec codec, int aboveBytes) {
    return new CompressingCodec(codec, aboveBytes);
  }
}
