package dev.dcore.vertx;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeyValues;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/// Provides leases for map entries that have a time to live. When a lease expires, the store
/// deletes its entries. Entries that expire at about the same time share a lease, which outlasts
/// all of them. Thread-safe.
final class ExpiryLeases {
  /// Expiry times are rounded up so that entries can share a lease. The rounding step is at most an
  /// entry's time to live divided by this number, or [#STEP_MILLIS_MIN] if that is larger. A lease
  /// outlives an entry by at most `1 / STEPS` of its time to live, plus two seconds.
  private static final int STEPS = 8;

  /// The smallest rounding step. It is also added to each lease, so that the entry's write has time
  /// to reach the store.
  private static final long STEP_MILLIS_MIN = 1_000;

  /// Maximum number of entries per lease. An expiring lease deletes all its keys at once, which
  /// takes about a millisecond for this many.
  private static final int ENTRIES_MAX = 1_000;

  /// The longest time to live that gets a lease. Even after rounding up, it stays below the store's
  /// limit of one year.
  private static final long TTL_MILLIS_MAX = Duration.ofDays(290).toMillis();

  private final KeyValues store;
  private final long originNanos = System.nanoTime();

  /// The leases by expiry time. Guarded by this.
  private final NavigableMap<Long, SharedLease> leases = new TreeMap<>();

  private static final class SharedLease {
    private final CompletableFuture<KvAnswer.Granted> granted;
    private int entries;

    SharedLease(CompletableFuture<KvAnswer.Granted> granted) {
      this.granted = granted;
    }
  }

  ExpiryLeases(KeyValues store) {
    this.store = store;
  }

  /// Returns the id of a lease that lasts at least this long, or 0 if the time is too long for a
  /// lease.
  long lease(long ttlMillis) throws DcoreException, InterruptedException {
    return ttlMillis > TTL_MILLIS_MAX ? 0 : Dcore.await(joinOrCreateLease(ttlMillis)).lease();
  }

  private synchronized CompletableFuture<KvAnswer.Granted> joinOrCreateLease(long ttlMillis) {
    long now = Duration.ofNanos(System.nanoTime() - originNanos).toMillis();
    leases.headMap(now).clear();
    long step = Math.max(STEP_MILLIS_MIN, Long.highestOneBit(ttlMillis / STEPS));
    long expiryMillis = Math.ceilDiv(now + ttlMillis, step) * step + STEP_MILLIS_MIN;
    SharedLease shared = leases.get(expiryMillis);
    if (shared == null
        || shared.entries == ENTRIES_MAX
        || shared.granted.isCompletedExceptionally()) {
      shared = new SharedLease(store.grantLease(Duration.ofMillis(expiryMillis - now)));
      leases.put(expiryMillis, shared);
    }
    shared.entries++;
    return shared.granted;
  }

  /// Stops using a lease that the store no longer has.
  synchronized void forget(long lease) {
    leases
        .values()
        .removeIf(
            each ->
                each.granted.state() == Future.State.SUCCESS
                    && each.granted.resultNow().lease() == lease);
  }
}
