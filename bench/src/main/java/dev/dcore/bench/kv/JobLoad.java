package dev.dcore.bench.kv;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Adapts a job queue to [KvClient], so that the load generator [KvLoad] can measure it.
/// Thread-safe.
///
/// A `put` enqueues a job, and completes when the queue has confirmed the job and a worker has
/// received it. It does not wait for the worker's acknowledgement. This barely inflates the
/// measured throughput, because a worker acknowledges each job before it handles the next.
final class JobLoad implements KvClient {
  static final int WORKERS = 16;

  private final QueueClient queue;
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, CompletableFuture<Void>> waiting = new ConcurrentHashMap<>();
  private volatile @Nullable Exception failure;

  private JobLoad(QueueClient queue) {
    this.queue = queue;
  }

  static JobLoad start(QueueClient queue) {
    JobLoad load = new JobLoad(queue);
    for (int worker = 0; worker < WORKERS; worker++) {
      queue.work(load::handle, e -> load.failure = e);
    }
    return load;
  }

  /// Enqueues the value as a job, with its first eight bytes replaced by a unique job number. The
  /// key is ignored.
  @Override
  public CompletableFuture<?> put(String key, byte[] value) {
    Exception failed = failure;
    if (failed != null) {
      return CompletableFuture.failedFuture(failed);
    }
    long number = numbers.incrementAndGet();
    CompletableFuture<Void> handled = new CompletableFuture<>();
    waiting.put(number, handled);
    return queue
        .put(ByteBuffer.wrap(value.clone()).putLong(number).array())
        .thenCompose(_ -> handled);
  }

  private void handle(byte[] job) {
    long number = ByteBuffer.wrap(job).getLong();
    CompletableFuture<Void> handled = waiting.remove(number);
    if (handled == null) {
      failure = new IOException("job " + number + " was delivered twice");
    } else {
      handled.complete(null);
    }
  }

  @Override
  public CompletableFuture<byte[]> get(String key) {
    return CompletableFuture.failedFuture(new IOException("a queue has no keys to read"));
  }

  @Override
  public void close() {
    queue.close();
  }
}
