package dev.dcore.node;

import java.time.Duration;
import java.util.concurrent.ExecutionException;

/// A lease of the replicated store that this program keeps alive until it closes it. Thread-safe.
public final class KeptLease implements AutoCloseable {
  /// Two attempts may fail before it ends.
  private static final int PERIODS = 3;

  private final KeyValues store;
  private final long id;
  private final Duration timeToLive;
  private final Thread keeper;
  private volatile long endNanos;

  /// @param askedNanos when it was asked for, by `System.nanoTime`
  KeptLease(KeyValues store, long id, Duration timeToLive, long askedNanos) {
    this.store = store;
    this.id = id;
    this.timeToLive = timeToLive;
    this.endNanos = askedNanos + timeToLive.toNanos();
    this.keeper = Thread.ofVirtual().name("dcore-lease").start(this::keep);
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
    return System.nanoTime() - endNanos < 0;
  }

  /// Ends the lease, and deletes its keys. Does not fail: a lease that cannot be ended now ends
  /// when its time is over.
  @Override
  public void close() {
    keeper.interrupt();
    endNanos = System.nanoTime();
    try {
      store.revokeLease(id).get();
    } catch (ExecutionException | IllegalStateException _) {
      // It ends by itself.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Keeps it alive no longer: its keys are there for some more time, at most that of the lease.
  public void release() {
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
    }
  }
}
