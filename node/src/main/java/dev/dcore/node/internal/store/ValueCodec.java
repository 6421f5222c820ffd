package dev.dcore.node.internal.store;

import dev.dcore.node.internal.base.evolution.Reencoding;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// What [StoredRecords] needs of the codec of jobs and messages, which is in a later subject.
public interface ValueCodec {
  byte[] encodeFor(@Nullable Object value, Class<?> type, int bytesMax) throws IOException;

  <T> T decode(byte[] body, Class<T> type) throws IOException;

  Reencoding reencoding(Class<?> type);
}
