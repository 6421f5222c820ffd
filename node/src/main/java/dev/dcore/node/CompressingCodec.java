package dev.dcore.node;

import dev.dcore.node.internal.base.Gzip;
import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/// The codec behind [Codec#compressing]. It compresses a message with [Gzip] if the message is
/// larger than `aboveBytes` and compression makes it smaller.
record CompressingCodec(Codec codec, int aboveBytes) implements Codec {
  @Override
  public byte[] encode(@Nullable Object message) throws IOException {
    return compressIfSmaller(codec.encode(message));
  }

  @Override
  public byte[] encode(Object value, Class<?> type) throws IOException {
    return compressIfSmaller(codec.encode(value, type));
  }

  @Override
  public Codec forType(Type type) {
    return new CompressingCodec(codec.forType(type), aboveBytes);
  }

  private byte[] compressIfSmaller(byte[] plain) throws IOException {
    if (plain.length <= aboveBytes) {
      return plain;
    }
    byte[] compressed = Gzip.pack(plain);
    return compressed.length < plain.length ? compressed : plain;
  }

  @Override
  public <T> T decode(byte[] bytes, Class<T> type) throws IOException {
    return codec.decode(Gzip.unpack(bytes), type);
  }
}
