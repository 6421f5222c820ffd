package dev.dcore.node.internal.store;

import dev.dcore.io.internal.platform.OrderedSet;
import dev.dcore.io.internal.retry.Uninterruptibly;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Group;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeptLease;
import dev.dcore.node.KeyValues;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Renews the leases of one node or client, and revokes them when that node or client closes. A
/// lease's time to live is counted from the moment that the grant or renewal was requested. The
/// store starts counting later, so the holder always considers the lease lost before the store
/// expires it. Thread-safe.
public final class RenewedLeases {
  /// The number of renewals per time to live. With three, one renewal may fail without the lease
  /// expiring.
  private static final int RENEWALS_PER_TTL = 3;

  /// The holder considers its lease lost one fifth of the time to live before the expiry, because
  /// the store's clock may run faster than the holder's. Locks use the same safety margin.
  private static final int SAFETY_MARGIN_DIVISOR = 5;

  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private final Scheduler scheduler;
  private final Set<Lease> activeLeases = new OrderedSet<>();

  public RenewedLeases(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// Begins to renew a lease that was just granted.
  ///
  /// @param requestedNanos when the grant was requested, by the scheduler's clock
  Lease renew(KeyValues store, long id, Duration timeToLive, long requestedNanos) {
    Lease lease = new Lease(store, id, timeToLive, requestedNanos);
    activeLeases.add(lease);
    lease.schedule();
    return lease;
  }

  /// Revokes all leases that are being renewed. Idempotent.
  ///
  /// @return a future that completes when all revocations have finished, or after
  ///   [OrderlyStop#CLEANUP]. It never fails
  public CompletableFuture<?> revokeAll() {
    CompletableFuture<?>[] revoked =
        activeLeases.stream().map(Lease::revoke).toArray(CompletableFuture<?>[]::new);
    return scheduler
        .timeout(CompletableFuture.allOf(revoked), OrderlyStop.CLEANUP)
        .handle((_, _) -> true);
  }

  /// Returns the lease's ID, for attaching a key to the lease.
  ///
  /// @throws IllegalArgumentException if the ID is 0, as it is for a mock. The store reads 0 as "no
  ///   lease", so the key would never expire
  static long idOf(KeptLease lease) {
    long id = lease.id();
    if (id == 0) {
      throw new IllegalArgumentException(
          "expected a lease that the store has granted, but got a " + lease.getClass().getName());
    }
    return id;
  }

  /// Waits for a write that uses a lease, and marks the lease as lost if the store no longer has
  /// it.
  static <T> T await(KeptLease handle, CompletableFuture<T> write)
      throws GroupFailed, InterruptedException {
    try {
      return Utf8KeyValues.await(write);
    } catch (GroupFailed e) {
      if (handle instanceof Lease renewed) {
        renewed.onFailure(e);
      }
      throw e;
    }
  }

  /// One lease and its renewals.
  public final class Lease extends KeptLease {
    private final KeyValues store;
    private final long id;
    private final Duration timeToLive;

    /// Not this object, whose monitor a user could hold.
    private final Object lock = new Object();

    // Guarded by the lock.
    private boolean renews = true;
    private @Nullable Future<?> next;

    /// The earliest time at which the store may expire the lease.
    private volatile long expiryNanos;

    /// Whether the lease was revoked, or the store has reported it missing. Never reset.
    private volatile boolean ended;

    private Lease(KeyValues store, long id, Duration timeToLive, long requestedNanos) {
      this.store = store;
      this.id = id;
      this.timeToLive = timeToLive;
      this.expiryNanos = requestedNanos + timeToLive.toNanos();
    }

    @Override
    public long id() {
      return id;
    }

    @Override
    public boolean held() {
      return lastsFor(timeToLive.toNanos() / SAFETY_MARGIN_DIVISOR);
    }

    private boolean lastsFor(long nanos) {
      return !ended && expiryNanos - scheduler.nanoTime() > nanos;
    }

    @Override
    public void close() {
      boolean _ = Uninterruptibly.await(revoke(), Group.TIMEOUT);
    }

    private CompletableFuture<?> revoke() {
      ended = true;
      release();
      try {
        return store.revokeLease(id).thenApply(_ -> true).exceptionallyCompose(this::retryIfShed);
      } catch (IllegalStateException e) {
        return CompletableFuture.failedFuture(e);
      }
    }

    /// Priority would let the revocation overtake the holder's own writes.
    private CompletableFuture<Boolean> retryIfShed(Throwable failure) {
      return ErrorCode.of(failure) == ErrorCode.OVERLOADED && expiryNanos - scheduler.nanoTime() > 0
          ? CompletableFuture.completedFuture(true)
              .thenComposeAsync(_ -> revoke().thenApply(_ -> true), scheduler.after(RETRY_PAUSE))
          : CompletableFuture.failedFuture(failure);
    }

    @Override
    public void release() {
      synchronized (lock) {
        activeLeases.remove(this);
        renews = false;
        if (next != null) {
          next.cancel(false);
        }
      }
    }

    /// Handles a failed call that used this lease. `NOT_FOUND` means that the lease is gone for
    /// good. After any other failure, the next renewal may still succeed.
    private void onFailure(Throwable failure) {
      if (ErrorCode.of(failure) == ErrorCode.NOT_FOUND) {
        ended = true;
      }
    }

    private void schedule() {
      synchronized (lock) {
        if (!lastsFor(0)) {
          release();
        }
        if (renews) {
          next = scheduler.upkeep().after(timeToLive.dividedBy(RENEWALS_PER_TTL), this::renew);
        }
      }
    }

    private void renew() {
      long requested = scheduler.nanoTime();
      var _ =
          store
              .keepAlive(id)
              .whenComplete(
                  (_, failure) -> {
                    if (failure == null) {
                      expiryNanos = requested + timeToLive.toNanos();
                    } else {
                      onFailure(Failures.causeOf(failure));
                    }
                    schedule();
                  });
    }
  }
}
