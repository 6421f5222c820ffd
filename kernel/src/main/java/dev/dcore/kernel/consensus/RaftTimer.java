package dev.dcore.kernel.consensus;

import dev.dcore.kernel.annotations.Internal;

/// The timers of a [Raft].
@Internal
public enum RaftTimer {
  /// The election timeout.
  ELECTION,
  /// The leader's heartbeat interval, which also drives its periodic checks.
  HEARTBEAT,
  /// Sends the commit index to followers if no append has carried it.
  NOTICE,
  /// Fails a follower's read index requests that the leader has not answered.
  READS,
  /// Repeats a recovering node's query for the leader's log end.
  TAIL,
  /// This node's turn to campaign after the leader's process has exited.
  TURN
}
