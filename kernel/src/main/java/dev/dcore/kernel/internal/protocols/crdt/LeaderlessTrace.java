package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.monitoring.TraceRecord;

/// The trace events of [Leaderless], the replication of CRDTs. They use these terms:
///
/// - The *roster* is the list of replicas. *Enrolling* adds a member to it.
/// - A *writer* is the id under which a member makes updates. It has an entry in the version
///   vector.
/// - Old writers are *retired* to keep the vector small. Their entries are removed, and their late
///   updates may be discarded.
/// - A *lineage* is a group of writers that are retired together.
public sealed interface LeaderlessTrace extends TraceRecord {
  record ReplicaEnrolled(String member) implements LeaderlessTrace, Notable {}

  /// This member had to write before any replica had enrolled it, so it started a new lineage
  /// instead of joining an existing one. Each lineage stays in the version vector permanently.
  record LineageFounded() implements LeaderlessTrace, Notable {}

  /// The member has handed its data over to a majority, and quorums no longer count it.
  record ReplicaDeparted(String member) implements LeaderlessTrace, Notable {}

  /// Quorums no longer include a temporary member that was written off without a hand-over. Writers
  /// are not retired until it returns or is forgotten.
  record ReplicaWrittenOff(String member) implements LeaderlessTrace, Notable {}

  /// This member has returned after departing, and takes part in quorums again.
  record ReplicaCaughtUp() implements LeaderlessTrace, Notable {}

  /// This member stopped before any other member had confirmed its last updates. They remain on its
  /// disk.
  record StoppedWithUnsentUpdates() implements LeaderlessTrace, Warning {}

  /// The member was removed from the roster.
  record ReplicaForgotten(String member) implements LeaderlessTrace, Notable {}

  /// This member has learned that it was missing from the others' roster while it was unreachable.
  /// Writers may have been retired since then. If so, any of their updates that had not reached the
  /// remaining replicas may be lost.
  record ForgottenWhileAway() implements LeaderlessTrace, Warning {}

  /// A round of anti-entropy with the member `from` changed the given number of rows.
  record ReplicaRepaired(String from, long rows) implements LeaderlessTrace {}

  record WritersRetired(int writers) implements LeaderlessTrace, Notable {}

  /// Some of this member's writers were retired while the member was not in the roster. Any updates
  /// by those writers that had not reached the other replicas may be lost.
  record UnsentUpdatesDiscarded(int writers) implements LeaderlessTrace, Warning {}

  /// Concurrent values of one key exceeded [Limits#ROW_BYTES_MAX], and the oldest are lost.
  record SiblingsDropped(String object, int siblings) implements LeaderlessTrace, Warning {}

  /// A member sent a message that cannot be used.
  record ReplicaMessageDropped(String from, String reason) implements LeaderlessTrace, Warning {}

  /// The replica refuses all calls until the node restarts.
  record ReplicaStopped(String reason) implements LeaderlessTrace, Warning {}
}
