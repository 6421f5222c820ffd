package dev.dcore.node;

import java.io.IOException;

public interface Codec {
  byte[] encode(Object value, Class<?> type) throws IOException;

  <T> T decode(byte[] bytes, Class<T> type) throws IOException;
}
