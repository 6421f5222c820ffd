package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.raft.Ballot;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.Raft;
import dev.dcore.kernel.internal.raft.RaftMessage;
import java.util.List;

/// Tracks which Raft group a replica belongs to, and the replica's ballot (term and vote) in that
/// group. A group is identified by its [GroupOrigin], which consists of a group number and the
/// initial voters. This class filters incoming messages by group number, and saves the origin with
/// every ballot.
///
/// Once the replica has a ballot in a known group, no message can change its group. The group then
/// changes only if the replica moves to a store that was restored from a backup ([Succession]).
final class GroupIdentity {
  private final NodeId self;
  private final BallotSlots ballots;
  private GroupOrigin origin = new GroupOrigin(GroupOrigin.UNKNOWN, List.of());

  /// The newest term and vote, which may not be durable yet.
  private Ballot ballot = Ballot.NONE;

  GroupIdentity(NodeId self, BallotSlots ballots) {
    this.self = self;
    this.ballots = ballots;
  }

  long group() {
    return origin.group();
  }

  Ballot ballot() {
    return ballot;
  }

  /// Sets the origin, either after startup recovery or when the replica moves to a restored store.
  void setOrigin(GroupOrigin origin) {
    this.origin = origin;
  }

  /// Adopts the ballot that is saved on disk, and returns it.
  Ballot loadBallot() {
    ballot = ballots.saved();
    return ballot;
  }

  void saveBallot(long nowNanos, Ballot next) {
    Invariant.check(next.term() >= ballot.term(), "the term must not decrease");
    ballot = next;
    ballots.save(nowNanos, next, origin);
  }

  /// Returns whether Raft may process the message, which requires that the sender is in the same
  /// group.
  ///
  /// In two cases this replica first adopts the sender's group number:
  ///
  /// - It does not know its group, because it is a new learner or has lost its ballot.
  /// - It has no ballot yet, and the sender is one of the initial voters. Their numbers can differ
  ///   if the sender started the group without computing a number ([GroupOrigin#UNNUMBERED]).
  ///
  /// If the sender does not know its own group, the only message accepted from it is a request to
  /// become a learner.
  boolean accepts(NodeId from, long senderGroup, RaftMessage message) {
    if (senderGroup == GroupOrigin.UNKNOWN) {
      return message instanceof RaftMessage.Learn;
    }
    if (senderGroup == origin.group()) {
      return true;
    }
    boolean adopts =
        origin.group() == GroupOrigin.UNKNOWN
            || (ballot.equals(Ballot.NONE) && origin.voters().contains(from));
    if (adopts) {
      origin = origin.withGroup(senderGroup);
    }
    return adopts;
  }

  /// Saves the current voters in the ballot files, so that a replica that loses its log still knows
  /// whether other nodes hold the data. See [BallotSlots#latestVoters].
  void saveVotersIfChanged(long nowNanos, Raft raft) {
    List<NodeId> saved = ballots.latestVoters();
    List<NodeId> initialVoters = origin.voters();
    boolean wasInitiallySoleVoter =
        initialVoters.size() == 1 && initialVoters.getFirst().equals(self);
    // The saved list only has to show whether this node is the sole voter. Until that first
    // changes, the initial voters show it too, so nothing needs saving.
    if (saved.isEmpty() && wasInitiallySoleVoter == raft.votesAlone()) {
      return;
    }
    Configuration current = raft.configuration();
    // raft.whole() means that the log is complete. While the node is recovering lost entries, its
    // configuration may be outdated and must not be saved.
    if (raft.whole()
        && !current.joint()
        && !current.voters().equals(saved)
        && ballots.origin() != null) {
      ballots.saveVoters(nowNanos, current.voters());
    }
  }
}
