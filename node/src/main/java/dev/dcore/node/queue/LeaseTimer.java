package dev.dcore.node.queue;

import dev.dcore.node.context.Scheduler;
import org.jspecify.annotations.Nullable;

/// Waits until a worker's [JobLease] first needs extending, and only then starts the thread that
/// extends it. Most jobs finish sooner, which saves the cost of starting or waking a thread for
/// each job. Thread-safe.
///
/// The timer has its own thread, because a user's callback can block the JDK's shared timer.
final class LeaseTimer implements AutoCloseable {
  private final Scheduler scheduler;

  /// The watched lease. The timer's thread runs while this is not null. Guarded by this.
  private @Nullable JobLease watchedLease;

  LeaseTimer(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// Replaces the watched lease. The previous lease must already be closed.
  ///
  /// The timer's thread keeps sleeping until the previous lease's due time. The new lease must
  /// therefore not be due before that time.
  synchronized void watch(JobLease lease) {
    if (watchedLease == null) {
      scheduler.start("dcore-job-timer", this::run);
    }
    watchedLease = lease;
  }

  @Override
  public synchronized void close() {
    watchedLease = null;
    notifyAll();
  }

  private synchronized void run() {
    try {
      for (JobLease lease = watchedLease; lease != null; lease = watchedLease) {
        long remainingNanos = lease.untilDueNanos();
        if (remainingNanos > 0) {
          boolean _ = scheduler.await(this, remainingNanos, () -> watchedLease == null);
        } else {
          watchedLease = null;
          lease.startKeeper();
        }
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("the lease timer's thread was interrupted", e);
    }
  }
}
