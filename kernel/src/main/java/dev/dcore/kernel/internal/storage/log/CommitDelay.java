package dev.dcore.kernel.internal.storage.log;

/// Delays a group commit briefly, so that the writers that were just acknowledged can join the next
/// batch. It is an adaptive form of PostgreSQL's `commit_delay`, and affects only latency and
/// throughput, never durability.
///
/// A typical writer appends its next record as soon as the previous one is acknowledged, which is
/// just after a sync. Without a delay, the next sync would already have started. The writers would
/// split into two groups that use alternate syncs, which doubles their latency.
///
/// To avoid this, the next batch waits for one record from each writer. The number of writers is
/// estimated after each sync, as the records just acknowledged plus the records already queued. If
/// there are many writers, the batch waits for only half of them.
///
/// A delay never exceeds half the duration of the last sync. If a delay fails to collect enough
/// records, delays are suspended for a while.
final class CommitDelay {
  /// If at most this many records are expected, the batch waits for all of them; otherwise it waits
  /// for half. Collecting a larger group in full would take a significant part of a sync's
  /// duration.
  private static final int WHOLE_GROUP_MAX = 64;

  /// The delay is at most the sync's duration divided by this. On a fast disk, that is about the
  /// time needed to wake the acknowledged writers.
  private static final int SYNC_DIVISOR = 2;

  /// Caps the delay on slow disks.
  private static final long NANOS_MAX = 500_000;

  /// After a delay that gathered too few records, this many syncs are not delayed.
  private static final int UNDELAYED_SYNCS = 16;

  /// The end of the current delay, or 0 if there is none.
  private long untilNanos;

  /// The number of queued records that ends the delay early.
  private long targetRecords;

  /// The number of syncs left before delays resume.
  private int undelayed;

  private long syncStartedNanos;

  void onSync(long nowNanos) {
    syncStartedNanos = nowNanos;
  }

  /// Called when a sync has finished. Decides whether to delay the next one, and for how long.
  ///
  /// @param acknowledged the number of records that the sync covered
  /// @param queued the number of records appended since the sync began
  void onSynced(long nowNanos, long acknowledged, long queued) {
    long expectedRecords = acknowledged + queued;
    targetRecords = expectedRecords <= WHOLE_GROUP_MAX ? expectedRecords : expectedRecords / 2;
    untilNanos = 0;
    if (undelayed > 0) {
      undelayed--;
    } else if (acknowledged > 0 && expectedRecords > 1) {
      untilNanos = nowNanos + Math.min((nowNanos - syncStartedNanos) / SYNC_DIVISOR, NANOS_MAX);
    }
  }

  /// Returns whether the queued records should wait for more.
  boolean shouldWait(long nowNanos, long queued) {
    if (nowNanos < untilNanos) {
      return queued < targetRecords;
    }
    if (untilNanos > 0 && queued < targetRecords && undelayed == 0) {
      undelayed = UNDELAYED_SYNCS;
    }
    untilNanos = 0;
    return false;
  }

  long untilNanos() {
    return untilNanos;
  }
}
