package dev.dcore.kernel.internal.protocols.crdt;

import java.util.List;

/// The status of one leaderless replica, for operators and metrics.
///
/// A *row* is one key of a replicated object, with its values. A *writer* is a source of updates; a
/// node becomes a new writer each time it starts. Old writers are *retired* in groups, and one
/// entry of the version vector then stands for the whole group.
///
/// @param active false until the first update in the cluster reaches this member
/// @param entries the number of keys in all objects
/// @param siblings the number of values, counting concurrent ones separately
/// @param bytes the size that counts toward [LeaderlessConfig#bytesMax]
/// @param digest a hash that is equal on replicas that hold the same data
/// @param writers the number of writers in the version vector
/// @param lineages the number of groups of retired writers in the version vector
/// @param residualRows the number of rows with updates that the version vector does not cover yet.
///   It drops to 0 soon after updates stop
/// @param replicas the number of replicas on which quorums are based
/// @param replicasMin see [LeaderlessConfig#replicasMin]
/// @param hasMajority whether the running members are a majority of the replicas that count
/// @param voters the voters that make up a majority, including former ones whose data is still
///   being copied. It is empty while marks decide who counts
/// @param roster the members that have registered as replicas, and those that died before they
///   could register, sorted by name
public record Status(
    boolean active,
    long objects,
    long entries,
    long siblings,
    long bytes,
    long digest,
    int writers,
    int lineages,
    long residualRows,
    int replicas,
    int replicasMin,
    boolean hasMajority,
    List<String> voters,
    List<Peer> roster,
    Counts counts) {
  static Status dormant(int replicas) {
    Counts none = new Counters().snapshot();
    return new Status(
        false, 0, 0, 0, 0, 0, 0, 0, 0, replicas, replicas, true, List.of(), List.of(), none);
  }

  /// How far a member differs from this replica, according to the last whole version vector that it
  /// sent.
  ///
  /// @param behind the number of updates that the member lacks. It keeps growing while the member
  ///   is unreachable
  /// @param ahead the number of the member's updates that this replica lacks
  /// @param agreedNanos how long ago anti-entropy last found or brought this replica in sync with
  ///   the member, or -1 if that has not happened since this node started
  public record Peer(String name, boolean reachable, long behind, long ahead, long agreedNanos) {}

  /// Totals since this node started.
  ///
  /// @param updates changes that this member made
  /// @param rounds completed rounds of anti-entropy
  /// @param repairedRows rows that those rounds changed
  /// @param skewedTimestamps timestamps that were too far ahead of this member's clock
  /// @param discardedWriters writers of this member that the other members retired in its absence.
  ///   Their unsent updates may be lost
  /// @param droppedSiblings concurrent values that were dropped because their row exceeded
  ///   [Limits#ROW_BYTES_MAX]
  public record Counts(
      long updates,
      long rounds,
      long repairedRows,
      long messagesSent,
      long bytesSent,
      long skewedTimestamps,
      long discardedWriters,
      long droppedSiblings) {}
}
