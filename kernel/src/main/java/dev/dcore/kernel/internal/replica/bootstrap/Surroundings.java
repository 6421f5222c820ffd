package dev.dcore.kernel.internal.replica.bootstrap;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import dev.dcore.kernel.service.Question;
import java.util.List;

/// The callbacks through which [Founding], the service that bootstraps a replicated store, queries
/// its node and reports progress. They supplement the `Host` interface that every service gets. The
/// node implements this interface; applications do not. Confined to the node's event loop.
public interface Surroundings {
  /// A message that gives the bootstrap service these callbacks, and starts the service. There is
  /// no reply.
  record Attach(Surroundings surroundings) implements Question<Void> {}

  /// A message that tells the bootstrap service that an operator has used this node to force a
  /// member out of the cluster. There is no reply.
  ///
  /// @param member the member as it was before it was forced to leave
  record GiveUp(Member member) implements Question<Void> {}

  /// Returns the names of the nodes that this node expects but has not heard from. It expects its
  /// seeds (the addresses it joins through) and the members it remembers from its previous run.
  List<String> unheard();

  /// The seeds that this node has not heard from, or that no longer answer.
  default List<String> silentSeeds() {
    return unheard();
  }

  /// Whether an operator has declared the member permanently lost: it was forced to leave, or
  /// another node has taken its name. A member that left voluntarily may return with its data.
  boolean isDismissed(NodeId member);

  /// Reports why the bootstrap cannot proceed.
  ///
  /// @param reason the text to include in error messages, or empty if nothing blocks it
  void blocked(String reason);

  /// Reports that this node has neither a store nor a backup to restore.
  ///
  /// @param expected the number of nodes that it waits for, or 0 if it never proposes
  default void awaits(int expected) {}

  /// Reports that this node has no store, and does not know whether its cluster will have one.
  default void bringsNoStore() {}

  /// Reports that the initial voters are decided. The store starts once this node has saved them.
  default void decided() {}

  /// Returns the id of the store that this node replicates, or 0 if it is not known yet.
  long store();

  /// Returns the store's voters if this node is the leader, and otherwise an empty list.
  List<NodeId> ledVoters();

  /// Returns the list of voters that this node should announce as the leader.
  default VoterList announcement() {
    return VoterList.NONE;
  }

  /// Returns the last committed voters of this node's store that it knows.
  default List<VoterList.Voter> knownVoters() {
    return List.of();
  }

  /// Returns whether this node was the only voter of the store that it last knew.
  default boolean wasOnlyVoter() {
    return false;
  }

  /// Reports the list of voters that the leader has announced.
  default void onAnnounced(VoterList voters) {}

  /// Returns the members that this node knows to be seeds.
  default List<NodeId> seeds() {
    return List.of();
  }

  /// Returns the store's election timeout. It is long enough for a round trip between any two
  /// voters, plus a disk sync.
  default long electionNanos() {
    return RaftConfig.DEFAULT.electionNanos();
  }
}
