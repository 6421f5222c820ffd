package dev.dcore.vertx;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.node.KeyValues;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/// Renews the store lease that makes a Vert.x instance a member, and replaces the lease if it
/// expires. Thread-safe.
///
/// If no renewal succeeds for four fifths of the time to live, the lease *lapses*. This means that
/// the instance stops acting as a member, shortly before the store could expire the lease.
///
/// The instance keeps trying to renew a lapsed lease, because the lease may still exist. In
/// particular, leases survive an outage of the whole store. After such an outage, every instance
/// resumes its old lease, and no instance sees another one leave.
final class MemberLease {
  /// The number of renewal periods per time to live. Three renewals may fail before the lease
  /// lapses.
  private static final int PERIODS = 5;

  private final KeyValues store;
  private final Duration timeToLive;
  private final long periodNanos;
  private final LongConsumer listener;

  // The id of the current lease, or 0 if there is none. This field and those below are guarded by
  // `this`.
  private long lease;
  private boolean valid;
  private long renewNanos = System.nanoTime();
  private long lapseNanos;
  private boolean closed;

  /// Creates an object that has no lease until the first call of [#renew].
  ///
  /// @param listener called with the lease's id when the lease becomes valid, and with 0 when it
  ///   lapses or ends. It must not block
  MemberLease(KeyValues store, Duration timeToLive, LongConsumer listener) {
    this.store = store;
    this.timeToLive = timeToLive;
    this.periodNanos = timeToLive.toNanos() / PERIODS;
    this.listener = listener;
  }

  /// Waits until a renewal is due, and renews or replaces the lease.
  void renew() throws DcoreException, InterruptedException {
    long currentLease = awaitRenewal();
    long requestNanos = System.nanoTime();
    long deadlineNanos = replyDeadline(requestNanos);
    if (currentLease == 0) {
      KvAnswer.Granted granted = Threads.await(store.grantLease(timeToLive), deadlineNanos);
      onRenewed(currentLease, granted.lease(), requestNanos);
      return;
    }
    try {
      var _ = Threads.await(store.keepAlive(currentLease), deadlineNanos);
      onRenewed(currentLease, currentLease, requestNanos);
    } catch (DcoreException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        lapseIfDue();
        throw e;
      }
      discard(currentLease);
    }
  }

  private synchronized long awaitRenewal() throws InterruptedException {
    while (lease != 0 && renewNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, renewNanos - System.nanoTime());
    }
    lapseIfDue();
    return lease;
  }

  private synchronized long replyDeadline(long sentNanos) {
    return valid ? lapseNanos : sentNanos + timeToLive.toNanos() - periodNanos;
  }

  private synchronized void onRenewed(long previousLease, long renewed, long sentNanos) {
    if (closed || lease != previousLease) {
      return;
    }
    lease = renewed;
    renewNanos = sentNanos + periodNanos;
    lapseNanos = sentNanos + timeToLive.toNanos() - periodNanos;
    if (!valid) {
      valid = true;
      listener.accept(renewed);
    }
  }

  private synchronized void lapseIfDue() {
    if (System.nanoTime() - lapseNanos >= 0) {
      invalidate();
    }
  }

  private void invalidate() {
    if (valid) {
      valid = false;
      listener.accept(0);
    }
  }

  /// Discards a lease, so that [#renew] obtains a new one. Call this when the lease has ended, or
  /// when the key that registers this instance as a member has been lost. Does nothing if the lease
  /// was already replaced.
  synchronized void discard(long leaseId) {
    if (lease == leaseId) {
      lease = 0;
      invalidate();
      notifyAll();
    }
  }

  /// Stops using the lease, and returns its id so that the caller can revoke it. Returns 0 if there
  /// is no lease.
  synchronized long close() {
    closed = true;
    invalidate();
    return lease;
  }
}
