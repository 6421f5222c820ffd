package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;

/// Leadership transfer (section 3.10 of Ongaro's dissertation). The leader stops accepting
/// proposals, waits until the target's log has caught up, and sends it [RaftMessage.TimeoutNow]. If
/// the transfer takes longer than an election timeout, the leader aborts it and accepts proposals
/// again.
///
/// Invariant: at most one transfer is in progress. The target still has to win a normal election,
/// so a transfer cannot affect safety.
final class Transfer {
  private final RaftState replica;
  private final Replication replication;

  /// The voter that is to take over, or [NodeId#NONE] if no transfer is in progress.
  private NodeId target = NodeId.NONE;

  private long deadlineNanos;

  Transfer(RaftState replica, Replication replication) {
    this.replica = replica;
    this.replication = replication;
  }

  boolean inProgress() {
    return !target.equals(NodeId.NONE);
  }

  /// Returns why leadership cannot be transferred to this node, or `Refusal.NONE` if it can.
  Refusal refusal(NodeId to) {
    if (!replica.log.configuration().votes(to)) {
      return new Refusal(
          ErrorCode.FAILED_PRECONDITION, "only a voter can lead: make the node a voter first");
    }
    return inProgress() && !target.equals(to)
        ? new Refusal(
            ErrorCode.CONFLICT, "the leadership is moving to another node: try again in a second")
        : Refusal.NONE;
  }

  /// @param requestedTarget the target, or [NodeId#NONE] for the most up-to-date voter
  void begin(NodeId requestedTarget) {
    NodeId to = requestedTarget.equals(NodeId.NONE) ? mostUpToDate() : requestedTarget;
    boolean possible =
        replica.leads() && !to.equals(replica.self) && refusal(to).isEmpty() && !inProgress();
    if (possible) {
      target = to;
      deadlineNanos = replica.now() + replica.config.electionNanos();
      sendTimeoutNowIfCaughtUp();
    }
  }

  /// Lets the most up-to-date voter campaign at once, because this leader is about to stop.
  void resign() {
    NodeId best = replica.leads() ? mostUpToDate() : NodeId.NONE;
    if (!best.equals(NodeId.NONE)) {
      replica.send(best, new RaftMessage.TimeoutNow(replica.term()));
    }
  }

  /// The other voter with the highest match index, or [NodeId#NONE]. Silent voters are skipped: the
  /// log does not grow during a transfer, so one that has just failed would be chosen forever.
  private NodeId mostUpToDate() {
    NodeId best = NodeId.NONE;
    for (NodeId voter : replica.log.configuration().all()) {
      boolean ahead =
          best.equals(NodeId.NONE) || replication.matchOf(voter) > replication.matchOf(best);
      if (ahead && replication.heardWithin(voter, replica.config.electionNanos())) {
        best = voter;
      }
    }
    return best;
  }

  void sendTimeoutNowIfCaughtUp() {
    if (inProgress() && replication.matchOf(target) == replica.log.lastIndex()) {
      replica.send(target, new RaftMessage.TimeoutNow(replica.term()));
    }
  }

  void tick() {
    if (inProgress() && replica.now() >= deadlineNanos) {
      abort();
    }
  }

  void abort() {
    target = NodeId.NONE;
  }
}
