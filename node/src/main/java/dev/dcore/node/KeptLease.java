package dev.dcore.node;

import dev.dcore.node.context.OrderlyStop;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/// A lease of the replicated store that this program keeps alive until it closes it, or its node.
/// Thread-safe.
public final class KeptLease implements AutoCloseable {
  /// Two attempts may fail before it ends.
  private static final int PERIODS = 3;

  private final KeyValues store;
  private final long id;
  private final Duration timeToLive;
  private final Set<KeptLease> kept;
  private final Thread keeper;
  private volatile long endNanos;
  private volatile boolean closed;

  /// @param askedNanos when it was asked for, by `System.nanoTime`
  /// @param kept has it while it is kept alive
  KeptLease(KeyValues store, long id, Duration timeToLive, long askedNanos, Set<KeptLease> kept) {
    this.store = store;
    this.id = id;
    this.timeToLive = timeToLive;
    this.endNanos = askedNanos + timeToLive.toNanos();
    this.kept = kept;
    this.keeper = Thread.ofVirtual().name("dcore-lease").unstarted(this::keep);
    kept.add(this);
    keeper.start();
  }

  /// Ends the leases of a node that stops.
  ///
  /// @return done when they have ended, or the store has had [OrderlyStop#CLEANUP] for it
  static CompletableFuture<?> revokeAll(Set<KeptLease> kept) {
    return CompletableFuture.allOf(
            kept.stream().map(KeptLease::revoke).toArray(CompletableFuture<?>[]::new))
        .orTimeout(OrderlyStop.CLEANUP.toNanos(), TimeUnit.NANOSECONDS)
        .handle((_, _) -> true);
  }

  /// Its number. It is no fencing token: a lease that was granted earlier may take a lock later.
  /// Use [dev.dcore.io.coordinators.Grant#fencingToken], or the revision of the write that created
  /// the lock's key.
  public long id() {
    return id;
  }

  /// Whether it has certainly not ended, as far as this machine's clock runs right. Ask before each
  /// step that only its holder may take.
  public boolean held() {
    return !closed && System.nanoTime() - endNanos < 0;
  }

  /// Ends the lease, and deletes its keys. Does not fail: a lease that cannot be ended now ends
  /// when its time is over.
  @Override
  public void close() {
    try {
      var _ = revoke().get();
    } catch (ExecutionException _) {
      // It ends by itself.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private CompletableFuture<?> revoke() {
    closed = true;
    release();
    try {
      return store.revokeLease(id);
    } catch (IllegalStateException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Keeps it alive no longer: its keys are there for some more time, at most that of the lease.
  public void release() {
    kept.remove(this);
    keeper.interrupt();
  }

  private void keep() {
    try {
      while (held()) {
        Thread.sleep(timeToLive.dividedBy(PERIODS));
        long asked = System.nanoTime();
        try {
          store.keepAlive(id).get();
          endNanos = asked + timeToLive.toNanos();
        } catch (ExecutionException _) {
          // The next attempt may be in time.
        }
      }
    } catch (InterruptedException _) {
      // It is closed.
    } finally {
      kept.remove(this);
    }
  }
}
