package dev.dcore.kernel.wire;

import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.function.Function;

/// A message with every field set, together with its codec.
///
/// @param name the name of its golden file
/// @param type its frame type code, or 0 for a record that is embedded in a message body
public record Sample<M>(
    String name,
    int type,
    Shape shape,
    M message,
    Function<M, byte[]> encoder,
    Decoder<M> decoder) {
  /// Decodes a message body.
  @FunctionalInterface
  public interface Decoder<M> {
    M decode(byte[] body) throws MalformedFrame;
  }

  static <M> Sample<M> of(String name, Shape shape, M message, MessageTable<M> table) {
    int type = table.typeOf(message);
    return new Sample<>(
        type + "-" + name, type, shape, message, table::encode, body -> table.decode(type, body));
  }

  static <M> Sample<M> of(String name, Shape shape, M message, RecordCodec<M> codec) {
    return new Sample<>(name, 0, shape, message, codec::encode, codec::decode);
  }

  public byte[] bytes() {
    return encoder.apply(message);
  }

  public M decode(byte[] body) throws MalformedFrame {
    return decoder.decode(body);
  }

  /// Decodes the body and re-encodes it as this version would.
  byte[] canonical(byte[] body) throws MalformedFrame {
    return encoder.apply(decoder.decode(body));
  }

  @Override
  public String toString() {
    return name;
  }
}
