package dev.dcore.node;

import dev.dcore.node.context.CompressingCodec;
import dev.dcore.node.context.JsonRecords;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Turns messages into bytes and back, on both ends the same way. Called by several threads at
/// once.
public interface Codec {
  /// JSON: records of texts, numbers, flags, enums, bytes, lists, maps and further records need no
  /// schema. A field that the receiver does not know is skipped, and one that is missing is null or
  /// zero; one of another type is refused.
  Codec JSON_RECORDS = new JsonRecords();

  /// @param message null when a handler answers with nothing
  /// @throws IOException in one sentence, when it is no message of this kind
  byte[] encode(@Nullable Object message) throws IOException;

  /// @throws IOException in one sentence, when the bytes are not of this type
  <T> T decode(byte[] bytes, Class<T> type) throws IOException;

  /// A codec whose messages above that size are compressed. It also reads those that are not, so
  /// nodes can have different sizes.
  static Codec compressing(Codec codec, int aboveBytes) {
    return new CompressingCodec(codec, aboveBytes);
  }
}
