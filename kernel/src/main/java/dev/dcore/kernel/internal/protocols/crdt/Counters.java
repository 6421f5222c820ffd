package dev.dcore.kernel.internal.protocols.crdt;

/// The mutable statistics of a leaderless replica. See [Status.Counts] for the meaning of the
/// fields that have no comment here.
final class Counters {
  long updates;
  long rounds;
  long repairedRows;
  long messagesSent;
  long bytesSent;
  long skewedTimestamps;
  long discardedWriters;
  long droppedSiblings;

  /// The value of [#updates] when anti-entropy last found another member with identical data. Later
  /// updates may exist only on this member.
  long updatesAtLastSync;

  /// The number of local and remote writes that have been added to the version vector. (The id of a
  /// write is called a dot.)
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
