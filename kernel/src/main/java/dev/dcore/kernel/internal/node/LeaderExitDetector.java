package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.RaftConfig;

/// Tells a replica that its leader's process has exited, long before the election timeout would.
/// When a process dies, its operating system closes its connections and refuses new ones:
///
/// ```text
///   stream breaks --> reconnect --> refused --> silence for RaftConfig#exitNanos --> exited
/// ```
///
/// The final wait is needed because a firewall or a proxy can refuse connections to a healthy
/// leader too. The membership protocol pings any peer whose stream has failed. A healthy leader
/// answers that ping, so it is heard during the wait even if no Raft heartbeat is due.
///
/// An *episode* begins when a stream to the leader fails. It ends when the term changes, or after
/// an election timeout without further failures. Invariant: an episode causes at most
/// [#RECONNECTS_MAX] connection attempts and one report.
final class LeaderExitDetector {
  /// Maximum number of reconnects per episode. One is not enough: a dying process may accept one
  /// more connection, and each of the two streams to it reports its own closure.
  static final int RECONNECTS_MAX = 4;

  private static final long NEVER = Long.MAX_VALUE;

  /// Receives the detector's outputs.
  interface Outputs {
    /// Sends any message to the leader, which opens a stream.
    void reconnect(NodeId leader, long term);

    void exited(NodeId leader);
  }

  private final RaftConfig config;
  private final Outputs outputs;

  /// The leader that the replica follows in [#term], or [NodeId#NONE].
  private NodeId leader = NodeId.NONE;

  private long term;

  private long episodeEndNanos = Long.MIN_VALUE;
  private int reconnects;
  private boolean reported;

  /// When to report the exit, if the leader stays silent after refusing a connection. [#NEVER] if
  /// no refusal is pending.
  private long deadlineNanos = NEVER;

  /// Whether a frame has arrived from the leader since the connection was refused.
  private boolean heardFromLeader;

  LeaderExitDetector(RaftConfig config, Outputs outputs) {
    this.config = config;
    this.outputs = outputs;
  }

  /// Records a change of leader or term.
  ///
  /// @param newLeader the new leader, or [NodeId#NONE] if this replica is the leader or knows of
  ///   none
  void onLeader(NodeId newLeader, long newTerm) {
    if (newTerm != term) {
      episodeEndNanos = Long.MIN_VALUE;
    }
    leader = newLeader;
    term = newTerm;
    deadlineNanos = NEVER;
  }

  void onStreamClosed(long nowNanos, NodeId peer) {
    if (peer.equals(leader)) {
      extendEpisode(nowNanos);
      reconnect();
    }
  }

  void onConnectionRefused(long nowNanos, NodeId peer) {
    if (peer.equals(leader)) {
      extendEpisode(nowNanos);
      if (!reported && deadlineNanos == NEVER) {
        deadlineNanos = nowNanos + config.exitNanos();
        heardFromLeader = false;
      }
    }
  }

  void onFrame(NodeId sender) {
    heardFromLeader |= deadlineNanos != NEVER && sender.equals(leader);
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  void onWoken(long nowNanos) {
    if (nowNanos < deadlineNanos) {
      return;
    }
    deadlineNanos = NEVER;
    if (heardFromLeader) {
      // A frame has arrived, but the leader may have sent it just before it died. Check again.
      reconnect();
    } else {
      reported = true;
      outputs.exited(leader);
    }
  }

  private void extendEpisode(long nowNanos) {
    if (nowNanos >= episodeEndNanos) {
      reconnects = 0;
      reported = false;
    }
    episodeEndNanos = nowNanos + config.electionNanos();
  }

  private void reconnect() {
    if (!reported && deadlineNanos == NEVER && reconnects < RECONNECTS_MAX) {
      reconnects++;
      outputs.reconnect(leader, term);
    }
  }
}
