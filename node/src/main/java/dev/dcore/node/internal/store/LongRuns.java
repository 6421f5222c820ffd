package dev.dcore.node.internal.store;

import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// Interrupts long runs of transactions on a key or a listed prefix. [HotKeys] does so only while
/// the key has a queue. But a lone writer near the leader wins every race, so it never queues, and
/// never learns that other processes are losing. Thread-safe.
final class LongRuns {
  private static final int KEYS_MAX = 1_024;

  /// The fewest commits in a run. On a slow disk, a shorter run would be mostly pause.
  private static final int COMMITS_MIN = 12;

  /// Commits that followed each other too closely for another process to get one in.
  ///
  /// @param startNanos a future time during a pause
  /// @param endNanos the time at which the run ends, unless another commit is sent
  private record Run(long startNanos, long endNanos, int commits) {}

  private final Scheduler scheduler;

  /// The latest run on each key, with the least recently written key first.
  private final SequencedMap<String, Run> runs = new LinkedHashMap<>();

  LongRuns(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// Before a commit that updates these keys, waits for the end of each run that is long enough.
  void pauseIfLong(Collection<String> keys) throws InterruptedException {
    long nanos = 0;
    synchronized (this) {
      long now = scheduler.nanoTime();
      for (String key : keys) {
        Run run = runs.get(key);
        if (run != null) {
          if (run.commits >= COMMITS_MIN && now - run.startNanos >= HotKeys.RUN_NANOS_MAX) {
            run = new Run(run.endNanos, run.endNanos, 0);
            runs.put(key, run);
          }
          nanos = Math.max(nanos, run.startNanos - now);
        }
      }
    }
    if (nanos > 0) {
      scheduler.sleep(Duration.ofNanos(nanos));
    }
  }

  /// Records a successful commit that was sent at `sentNanos`.
  synchronized void onCommit(Collection<String> keys, long sentNanos) {
    long now = scheduler.nanoTime();
    long end = now + HotKeys.pauseNanos(now - sentNanos);
    for (String key : keys) {
      Run run = runs.remove(key);
      if (run == null || sentNanos - run.endNanos >= 0) {
        run = new Run(sentNanos, end, 1);
      } else if (run.commits > 0) {
        run = new Run(run.startNanos, end, run.commits + 1);
      }
      runs.put(key, run);
      if (runs.size() > KEYS_MAX) {
        var _ = runs.pollFirstEntry();
      }
    }
  }
}
