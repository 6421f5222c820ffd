package dev.dcore.bench.kv;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// An asynchronous client of a replicated store, through which [KvLoad] sends its requests. Calls
/// never block, no matter how many are in flight. A failed future counts as an error of the store.
public interface KvClient extends AutoCloseable {
  /// Writes a value. The future completes when a majority of the servers have synced the write,
  /// unless the implementation documents a weaker guarantee.
  CompletableFuture<?> put(String key, byte[] value);

  /// Reads a value that is at least as recent as the last completed write. If the key does not
  /// exist, the result is an empty array.
  CompletableFuture<byte[]> get(String key);

  /// Gives all later calls a deadline, which the server is told. Only etcd's client supports it.
  default void setTimeout(Duration timeout) {
    throw new UnsupportedOperationException("this client does not support deadlines");
  }

  @Override
  void close();
}
