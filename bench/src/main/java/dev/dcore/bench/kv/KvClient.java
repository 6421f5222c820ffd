package dev.dcore.bench.kv;

import java.util.concurrent.CompletableFuture;

/// One process's access to a replicated store. Operations return at once, however many are in
/// flight; a future that fails is an error of the store.
public interface KvClient extends AutoCloseable {
  /// Done when a majority has it on disk, unless the client states a weaker level.
  CompletableFuture<?> put(String key, byte[] value);

  /// What the latest finished write left, or a later one; nothing (no bytes) where there is no key.
  CompletableFuture<byte[]> get(String key);

  /// Watches the keys with this prefix until the client is closed. Only etcd's client does so.
  ///
  /// @return done when the store has confirmed the watch
  default CompletableFuture<?> watch(String prefix, Runnable onEvent) {
    throw new UnsupportedOperationException("this client does not watch");
  }

  @Override
  void close();
}
