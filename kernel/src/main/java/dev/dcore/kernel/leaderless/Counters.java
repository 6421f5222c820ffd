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
