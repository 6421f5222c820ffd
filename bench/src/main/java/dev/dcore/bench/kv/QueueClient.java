package dev.dcore.bench.kv;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// One process's access to a queue of jobs.
interface QueueClient extends AutoCloseable {
  /// Returns at once; done when the queue has confirmed the job.
  CompletableFuture<?> put(byte[] job);

  /// Starts a worker. It takes one job and calls the handler. Then it acknowledges the job and asks
  /// for the next in one round trip.
  ///
  /// @param failed told why, if the worker ends
  void work(Consumer<byte[]> handler, Consumer<Exception> failed);

  @Override
  void close();
}
