package dev.dcore.node.internal.messaging.queue;

import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Waits until a worker's [JobLease] first needs extending, and only then starts its keeper. Most
/// jobs finish sooner, which saves the cost of a timer for each job. Thread-safe.
final class LeaseTimer implements AutoCloseable {
  private final Scheduler scheduler;

  /// The watched lease. The timer is set while this is not null. Both are guarded by this.
  private @Nullable JobLease watchedLease;

  private @Nullable Future<?> timer;

  LeaseTimer(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// Replaces the watched lease. The previous lease must already be closed.
  ///
  /// The timer stays set to the previous lease's due time. The new lease must therefore not be due
  /// before that time.
  synchronized void watch(JobLease lease) {
    boolean isSet = watchedLease != null;
    watchedLease = lease;
    if (!isSet) {
      check();
    }
  }

  @Override
  public synchronized void close() {
    watchedLease = null;
    if (timer != null) {
      timer.cancel(false);
    }
  }

  private synchronized void check() {
    JobLease lease = watchedLease;
    if (lease == null) {
      return;
    }
    long remainingNanos = lease.untilDueNanos();
    if (remainingNanos > 0) {
      timer = scheduler.upkeep().after(Duration.ofNanos(remainingNanos), this::check);
    } else {
      watchedLease = null;
      lease.startKeeper();
    }
  }
}
