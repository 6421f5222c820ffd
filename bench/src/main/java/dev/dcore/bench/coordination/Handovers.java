package dev.dcore.bench.coordination;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.internal.coordinators.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Benchmarks the cost of a lock *handover*, in which the holder releases the lock and the next
/// waiter acquires it. It counts the calls to the store per handover, with few and with many
/// contenders, to show that the cost does not grow with the length of the queue.
final class Handovers {
  private static final int FEW = 10;
  private static final int MANY = 1_000;
  private static final double RATIO_MAX = 1.1;
  private static final Duration ACQUIRE_TIMEOUT = Duration.ofMinutes(1);

  /// The lease duration. It is so long that no keep-alive is sent during the run, because
  /// keep-alives would be counted as calls.
  private static final Duration LEASE = Duration.ofHours(1);

  private Handovers() {}

  static Row row() throws InterruptedException {
    Figure figure = Figure.atMost("messages a handover: 1,000 contenders ÷ 10", "ratio", RATIO_MAX);
    try {
      double few = calls(FEW);
      double many = calls(MANY);
      return Row.of(figure, Samples.of(many / few)).with("withTen", few).with("withThousand", many);
    } catch (KvStoreFailed | ExecutionException e) {
      return Row.of(figure, Samples.failed(e));
    }
  }

  /// Returns the mean number of calls per handover.
  static double calls(int contenders)
      throws KvStoreFailed, ExecutionException, InterruptedException {
    int waiting = contenders - 1;
    // Give each contender its own session. Callers that share a session would queue locally instead
    // of in the store.
    List<LinearizableStore> sessions = new ArrayList<>();
    try (CountingStore store = new CountingStore(new MemoryStore(), waiting);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < contenders; i++) {
        sessions.add(new LinearizableStore(store, "bench" + i, LEASE));
      }
      // Hold two read locks while the contenders join the queue, so that every contender has at
      // least two entries ahead of it. A contender with only one entry ahead takes a shortcut that
      // saves a read, which would skew the mean.
      Grant extraReadLock = sessions.getFirst().readLock("contended").acquire(ACQUIRE_TIMEOUT);
      Grant holder = sessions.getFirst().readLock("contended").acquire(ACQUIRE_TIMEOUT);
      List<Future<Void>> waiters = new ArrayList<>();
      for (LinearizableStore session : sessions.subList(1, contenders)) {
        Callable<Void> waiter =
            () -> {
              session.lock("contended").acquire(ACQUIRE_TIMEOUT).close();
              return null;
            };
        waiters.add(threads.submit(waiter));
      }
      store.awaitWatchers();
      extraReadLock.close();
      long callsBefore = store.calls();
      holder.close();
      for (Future<Void> each : waiters) {
        each.get();
      }
      long finalRelease = 1; // The last release is not a handover.
      return (double) (store.calls() - callsBefore - finalRelease) / waiting;
    } finally {
      sessions.forEach(LinearizableStore::abandon);
    }
  }
}
