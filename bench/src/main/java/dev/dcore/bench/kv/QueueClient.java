package dev.dcore.bench.kv;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The operations that [JobLoad] needs from the client of a job queue.
interface QueueClient extends AutoCloseable {
  /// Enqueues a job without blocking. Completes when the queue has confirmed it.
  CompletableFuture<?> put(byte[] job);

  /// Starts a worker. It takes one job and calls the handler. Then it acknowledges the job and asks
  /// for the next in one round trip.
  ///
  /// @param onFailure receives the cause if the worker stops
  void work(Consumer<byte[]> handler, Consumer<Exception> onFailure);

  @Override
  void close();
}
