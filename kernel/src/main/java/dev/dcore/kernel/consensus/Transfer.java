package dev.dcore.kernel.consensus;

import dev.dcore.kernel.identity.NodeId;

/// Transfer of leadership to another node (section 3.10): the leader takes no new commands, waits
/// until the other has its whole log, and tells it to stand at once. When that takes longer than an
/// election would, it goes on leading.
final class Transfer {
  private final Replica replica;
  private final Replication replication;
  private NodeId target = NodeId.NONE;
  private long deadlineNanos;

  Transfer(Replica replica, Replication replication) {
    this.replica = replica;
    this.replication = replication;
  }

  boolean inProgress() {
    return !target.equals(NodeId.NONE);
  }

  String refusal(NodeId to) {
    if (!replica.log.configuration().votes(to)) {
      return "a node without a vote cannot lead: give it one first";
    }
    return inProgress() && !target.equals(to)
        ? "the leadership is moving to another node: try again in a second"
        : "";
  }

  /// @param wanted [NodeId#NONE] for the voter that has the most of the log
  void begin(NodeId wanted) {
    NodeId to = wanted.equals(NodeId.NONE) ? fittest() : wanted;
    boolean possible =
        replica.leads() && !to.equals(replica.self) && refusal(to).isEmpty() && !inProgress();
    if (possible) {
      target = to;
      deadlineNanos = replica.now() + replica.config.electionNanos();
      check();
    }
  }

  /// This leader can lead no more: the follower with the most of its log may stand at once.
  void resign() {
    NodeId best = replica.leads() ? fittest() : NodeId.NONE;
    if (!best.equals(NodeId.NONE)) {
      replica.send(best, new RaftMessage.TimeoutNow(replica.term()));
    }
  }

  /// The other voter that has the most of the log, or [NodeId#NONE].
  private NodeId fittest() {
    NodeId best = NodeId.NONE;
    for (NodeId voter : replica.log.configuration().all()) {
      boolean more =
          best.equals(NodeId.NONE) || replication.matchOf(voter) > replication.matchOf(best);
      if (!voter.equals(replica.self) && more) {
        best = voter;
      }
    }
    return best;
  }

  void check() {
    if (inProgress() && replication.matchOf(target) == replica.log.lastIndex()) {
      replica.send(target, new RaftMessage.TimeoutNow(replica.term()));
    }
  }

  void tick() {
    if (inProgress() && replica.now() >= deadlineNanos) {
      end();
    }
  }

  void end() {
    target = NodeId.NONE;
  }
}
