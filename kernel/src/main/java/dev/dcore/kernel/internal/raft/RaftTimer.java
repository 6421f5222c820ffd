package dev.dcore.kernel.internal.raft;

/// The timers of a [Raft].
public enum RaftTimer {
  /// The election timeout.
  ELECTION,
  /// The leader's heartbeat interval, which also drives its periodic checks.
  HEARTBEAT,
  /// Makes the leader send a new commit index to its followers, if no append message has carried it
  /// in the meantime.
  NOTICE,
  /// Makes a follower fail the read index requests that the leader has not answered in time.
  READS,
  /// Makes a node that is recovering its log ask again where the leader's log ends.
  TAIL,
  /// Makes this node campaign after the leader's process has exited. Each node waits for a
  /// different time, so that they campaign one after another.
  TURN
}
