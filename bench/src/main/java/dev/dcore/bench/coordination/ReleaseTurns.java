package dev.dcore.bench.coordination;

import dev.dcore.bench.figures.Latencies;
import dev.dcore.bench.kv.KvMeasured;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/// Measures lock handover latency: the time from the holder's call to release a lock until a
/// waiting session has acquired it.
record ReleaseTurns(Locks holder, Locks waiter) implements Turn {
  private static final String NAME = "handed-over";

  /// How long the holder keeps the lock. This gives the waiter ample time to queue in any system.
  private static final Duration HOLD = Duration.ofMillis(10);

  /// Runs one turn of the benchmark: hands the lock over repeatedly for the given time.
  @Override
  public KvMeasured run(Duration time) throws IOException {
    Latencies latencies = new Latencies();
    long startNanos = System.nanoTime();
    try {
      do {
        latencies.add(handOver());
      } while (System.nanoTime() - startNanos < time.toNanos());
    } catch (Exception e) {
      throw new IOException("a handover failed: " + e.getMessage(), e);
    }
    return Turn.measured(latencies, startNanos);
  }

  private long handOver() throws Exception {
    Future<Long> acquiredNanos;
    long releasedNanos;
    try (AutoCloseable _ = holder.acquire(NAME)) {
      acquiredNanos = acquireInBackground(waiter, NAME);
      Thread.sleep(HOLD);
      releasedNanos = System.nanoTime();
    }
    long nanos = acquiredNanos.get() - releasedNanos;
    if (nanos < 0) {
      throw new IllegalStateException("two sessions held the lock");
    }
    return nanos;
  }

  /// Acquires and releases a lock on a new thread.
  ///
  /// @return the `System.nanoTime` of the acquisition
  static Future<Long> acquireInBackground(Locks session, String name) {
    FutureTask<Long> acquiredNanos =
        new FutureTask<>(
            () -> {
              try (AutoCloseable _ = session.acquire(name)) {
                return System.nanoTime();
              }
            });
    Thread _ = Thread.startVirtualThread(acquiredNanos);
    return acquiredNanos;
  }
}
