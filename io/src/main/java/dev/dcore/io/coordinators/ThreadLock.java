package dev.dcore.io.coordinators;

import dev.dcore.io.coordinators.ThreadHolds.Hold;
import dev.dcore.io.internal.retry.Backoff;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adapts a [StoreLock] to the semantics of the JDK's locks: it is reentrant and owned by a thread.
/// A thread's first `lock` call acquires the distributed lock and obtains a [Grant], and its last
/// `unlock` call releases the grant. [ThreadHolds] counts the nested calls in between.
///
/// Invariant: a thread cannot reenter a lock that it has lost. The thread is always notified of the
/// loss before it can acquire a new grant.
final class ThreadLock extends FencedLock {
  private static final Logger LOG = LoggerFactory.getLogger(FencedLock.class);

  private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

  /// The initial delay before retrying a lock request that the store has rejected, for example
  /// because the store is full.
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(50);

  private static final Duration BACKOFF_MAX = Duration.ofSeconds(2);

  private final StoreLock lock;
  private final ThreadHolds holds;

  ThreadLock(StoreLock lock, ThreadHolds holds) {
    this.lock = lock;
    this.holds = holds;
  }

  /// See [StoreLock#isExclusive].
  boolean isExclusive() {
    return lock.isExclusive();
  }

  @Override
  public void lock() {
    requireNoUpgrade();
    boolean _ = acquireUninterruptibly(FOREVER);
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    requireNotInterrupted();
    requireNoUpgrade();
    boolean _ = acquire(SessionLoop.after(FOREVER));
  }

  @Override
  public boolean tryLock() {
    return !isUpgrade() && acquireUninterruptibly(Duration.ZERO);
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    requireNotInterrupted();
    Duration timeout = Duration.ofNanos(Math.max(0, unit.toNanos(time)));
    return !isUpgrade() && acquire(SessionLoop.after(timeout));
  }

  @Override
  public void unlock() {
    Hold hold = requireHold();
    boolean lost = hold.reportLoss();
    hold.add(lock.isShared(), -1);
    // Clear the interrupt status temporarily, so that it does not abort a downgrade to a read lock.
    boolean interrupted = Thread.interrupted();
    try {
      if (hold.isUnlocked()) {
        holds.remove(hold);
        if (!lost) {
          hold.grant().close();
        }
      } else if (!lost && !lock.isShared() && hold.count(/* shared= */ false) == 0) {
        // The thread has released the write lock, but still holds the read lock.
        lock.downgrade(hold.grant());
      }
    } catch (InterruptedException _) {
      interrupted = true; // The grant stays exclusive, which is safe.
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    if (lost) {
      throw lost(hold);
    }
  }

  @Override
  public long fencingToken() {
    Hold hold = requireHold();
    if (hold.reportLoss()) {
      throw lost(hold);
    }
    return hold.grant().fencingToken();
  }

  @Override
  public Grant grant() {
    return requireHold().grant();
  }

  @Override
  public int holdCount() {
    Hold hold = holds.find(lock.id());
    return hold == null || hold.reportLoss() ? 0 : hold.count(lock.isShared());
  }

  @Override
  public String toString() {
    return lock.toString();
  }

  private boolean acquireUninterruptibly(Duration timeout) {
    long deadline = SessionLoop.after(timeout);
    boolean interrupted = Thread.interrupted();
    try {
      while (true) {
        try {
          return acquire(deadline);
        } catch (InterruptedException _) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private boolean acquire(long deadline) throws InterruptedException {
    if (reenter()) {
      return true;
    }
    Backoff backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX);
    for (boolean first = true; ; first = false) {
      try {
        holds.begin(lock.id(), lock.name(), lock.acquireBy(deadline)).add(lock.isShared(), 1);
        return true;
      } catch (KvStoreFailed e) {
        if (e.code().isDenial()) {
          throw new IllegalStateException(e.getMessage(), e);
        }
        long left = deadline - System.nanoTime();
        if (left <= 0) {
          return false;
        }
        if (first) {
          LOG.warn("retrying the request for the lock {}: {}", lock.name(), e.getMessage());
        }
        Thread.sleep(backoff.next(left));
      }
    }
  }

  private boolean reenter() {
    Hold hold = holds.find(lock.id());
    if (hold == null) {
      return false;
    }
    if (hold.isLossReported()) {
      holds.remove(hold);
      return false;
    }
    if (hold.reportLoss()) {
      throw lost(hold);
    }
    hold.add(lock.isShared(), 1);
    return true;
  }

  /// Whether this thread asks for the write lock while it holds only the read lock. Returns false
  /// if the read lock was lost; [#reenter] handles that case.
  private boolean isUpgrade() {
    Hold hold = lock.isShared() ? null : holds.find(lock.id());
    return hold != null && hold.count(/* shared= */ false) == 0 && !hold.isLost();
  }

  private void requireNoUpgrade() {
    if (isUpgrade()) {
      throw new IllegalMonitorStateException(
          "this thread holds the read lock %s and would deadlock; release the read lock first"
              .formatted(lock.name()));
    }
  }

  private static void requireNotInterrupted() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  private Hold requireHold() {
    Hold hold = holds.find(lock.id());
    if (hold == null || hold.count(lock.isShared()) == 0) {
      throw new IllegalMonitorStateException(
          "this thread does not hold the "
              + (lock.isShared() ? "read lock " : "lock ")
              + lock.name());
    }
    return hold;
  }

  private LockLost lost(Hold hold) {
    return new LockLost(lock.name(), hold.grant().whyEnded());
  }
}
