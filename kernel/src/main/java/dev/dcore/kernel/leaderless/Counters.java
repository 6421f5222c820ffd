package dev.dcore.kernel.leaderless;

/// The running totals behind [Status.Counts].
final class Counters {
  long updates;
  long rounds;
  long repairedRows;
  long messagesSent;
  long bytesSent;
  long skewedTimestamps;
  long discardedWriters;
  long droppedSiblings;

  /// The value of [#updates] when another member last had the same digest.
  long updatesShared;

  /// Dots that the version vector has come to cover.
  long dotsSeen;

  Status.Counts snapshot() {
    return new Status.Counts(
        updates,
        rounds,
        repairedRows,
        messagesSent,
        bytesSent,
        skewedTimestamps,
        discardedWriters,
        droppedSiblings);
  }
}
