package dev.dcore.kernel.persistence.log;

/// The time that a group commit waits for the callers whose records it has just acknowledged.
///
/// Callers that append again when they are answered come a moment after the sync. Without a wait,
/// half of them would share one sync and the other half the next, each of them for twice as long.
/// So the next batch waits until as many records have come as were acknowledged and gathered, or
/// half of them when they are many: then the one half is synced while the other is gathered. It
/// waits no longer than a part of what a sync takes; when they do not come, it stops waiting for a
/// while. (PostgreSQL's `commit_delay` does so with a fixed time.)
final class CommitDelay {
  /// Of more records, the time that it takes to append them again is no longer short beside a sync.
  private static final int ALL_MAX = 64;

  /// The part of a sync's time that it waits at most: on a fast disk that is about what it takes to
  /// wake the callers that were answered.
  private static final int PART = 2;

  /// Slow disks have other queues.
  private static final long NANOS_MAX = 500_000;

  /// After a delay that gathered too few records, this many syncs are not delayed.
  private static final int UNDELAYED_SYNCS = 16;

  private long untilNanos;
  private long records;
  private int undelayed;
  private long syncAskedNanos;

  void onSync(long nowNanos) {
    syncAskedNanos = nowNanos;
  }

  /// @param acknowledged how many records the sync covered
  /// @param gathered how many wait already
  void onSynced(long nowNanos, long acknowledged, long gathered) {
    long all = acknowledged + gathered;
    records = all <= ALL_MAX ? all : all / 2;
    untilNanos = 0;
    if (undelayed > 0) {
      undelayed--;
    } else if (acknowledged > 0 && all > 1) {
      untilNanos = nowNanos + Math.min((nowNanos - syncAskedNanos) / PART, NANOS_MAX);
    }
  }

  /// Whether records should wait for others.
  ///
  /// @param gathered how many there are
  boolean holds(long nowNanos, long gathered) {
    if (nowNanos < untilNanos) {
      return gathered < records;
    }
    if (untilNanos > 0 && gathered < records && undelayed == 0) {
      undelayed = UNDELAYED_SYNCS;
    }
    untilNanos = 0;
    return false;
  }

  long untilNanos() {
    return untilNanos;
  }
}
