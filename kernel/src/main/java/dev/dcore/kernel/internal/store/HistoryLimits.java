package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.store.mvcc.JournalRetention;
import dev.dcore.kernel.internal.store.mvcc.KvRetention;

/// How much history the key-value store retains for watches and for reads at a past revision. The
/// leader's limits apply to all replicas.
///
/// A change is discarded when it is older than the time limit, or sooner if the history exceeds the
/// size limit. As long as the history is smaller than 32 MiB, the last 10,000 revisions are kept
/// regardless of their age.
///
/// The default size limit is called the history's *share*. It is a quarter of the store's capacity,
/// but at least 32 MiB. If a higher limit is set, the history may exceed its share, but only while
/// the store has free space.
///
/// @param nanos how long changes are retained
/// @param bytes the maximum size of the history, or 0 for the default
public record HistoryLimits(long nanos, long bytes) {
  /// The defaults retain five minutes of history, because Kubernetes compacts at that interval and
  /// expects to read back that far.
  public static final HistoryLimits DEFAULT = new HistoryLimits(KvRetention.INITIAL.nanos(), 0);

  /// The lower bound of the history's default size limit, however small the store is.
  public static final long SHARE_BYTES_MIN = 2 * ReplicatedState.RETAINED_BYTES;

  /// Returns the history's default size limit (its share) in a store of this capacity.
  public static long shareBytes(long capacity) {
    return Math.max(SHARE_BYTES_MIN, capacity / JournalRetention.CAPACITY_PART);
  }

  public HistoryLimits {
    if (nanos <= 0 || bytes < 0) {
      throw new IllegalArgumentException(
          "the history's retention time must be positive, and its size must not be negative");
    }
  }
}
