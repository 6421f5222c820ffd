package dev.dcore.bench.coordination;

import dev.dcore.bench.figures.Latencies;
import dev.dcore.bench.kv.KvMeasured;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// A workload in which threads acquire and release locks in a loop. A *turn* is one timed run of
/// it. The run fails if two threads hold the same lock at once.
///
/// @param sessions the lock clients, which are assigned to the threads round-robin
/// @param contended whether all threads want the same lock; otherwise each has its own
record LockTurns(List<Locks> sessions, int threads, boolean contended) {
  /// A pool that keeps its threads alive after a run. The benchmark reads their context switch
  /// counts afterwards, and Linux reports those only for live threads.
  private static final ExecutorService THREADS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          1,
          TimeUnit.DAYS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().daemon().factory());

  KvMeasured run(Duration time) throws IOException, InterruptedException {
    AtomicInteger started = new AtomicInteger();
    Set<String> held = ConcurrentHashMap.newKeySet();
    long startNanos = System.nanoTime();
    Latencies combined =
        Latencies.together(
            THREADS,
            threads,
            latencies -> {
              int number = started.incrementAndGet();
              Locks session = sessions.get(number % sessions.size());
              String name = contended ? "shared" : "own-" + number;
              long now = System.nanoTime();
              do {
                acquireAndRelease(session, name, held);
                long end = System.nanoTime();
                latencies.add(end - now);
                now = end;
              } while (now - startNanos < time.toNanos());
            });
    long nanos = System.nanoTime() - startNanos;
    return new KvMeasured(
        combined.count(), 0, nanos, combined.quantile(0.5), combined.quantile(0.99), "");
  }

  private static void acquireAndRelease(Locks session, String name, Set<String> held)
      throws IOException {
    try (AutoCloseable _ = session.acquire(name)) {
      if (!held.add(name)) {
        throw new IllegalStateException("two threads hold " + name);
      }
      held.remove(name);
    } catch (Exception e) {
      throw new IOException("a lock operation failed: " + e.getMessage(), e);
    }
  }
}
