package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Configuration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Identifies a Raft group by its number and its initial voters. A replica saves this record when
/// it first saves a term and vote. Every message carries the number, so that two groups never mix
/// their logs.
///
/// Invariant: all initial voters compute the same number without communicating, because even their
/// first message must carry it. The number is a hash of their random ids and of the log's first
/// index and term. A store that is restored from a backup begins at a different index, so it gets a
/// different number.
///
/// @param group the group's number; [#UNKNOWN] on a learner that has not yet been contacted
/// @param voters the initial voters, before any membership change
public record GroupOrigin(long group, List<NodeId> voters) {
  public static final long UNKNOWN = 0;

  /// The reserved number for a group created by a release that did not number groups.
  static final long UNNUMBERED = 1;

  /// The reserved number for a node's local, unreplicated store, which runs as a single-member
  /// group.
  static final long OWN = 4;

  public GroupOrigin {
    voters = List.copyOf(voters);
  }

  /// Computes the origin for a replica that has not saved one yet.
  ///
  /// @param first where the log begins: index 0, or the index of a state that was restored from a
  ///   backup
  static GroupOrigin of(Boundary first, NodeId self) {
    List<NodeId> voters = first.configuration().all();
    if (first.index() == 0 && !voters.contains(self)) {
      return new GroupOrigin(UNKNOWN, voters);
    }
    long hash = Mix.combine(first.index(), first.term());
    for (NodeId voter : voters) {
      hash = Mix.combine(Mix.combine(hash, voter.high()), voter.low());
    }
    // Setting bit 1 avoids the reserved numbers 0, 1 and 4.
    return new GroupOrigin(hash | 2, voters);
  }

  GroupOrigin withGroup(long other) {
    return new GroupOrigin(other, voters);
  }

  /// Returns whether the group has the reserved number of a local, unreplicated store.
  boolean own() {
    return group == OWN;
  }

  /// Checks the list of voters in the node's startup options. The list may name either the initial
  /// or the current voters, because an operator who changes the voters may update the option too.
  ///
  /// @param latest the latest configuration in this replica's log
  /// @return a failure that halts the node, or null if the list is acceptable
  @Nullable ReplicaFailure checkVoters(List<NodeId> configured, Configuration latest) {
    if (configured.equals(voters)
        || configured.equals(latest.voters())
        || configured.equals(latest.incoming())) {
      return null;
    }
    return ReplicaFailure.haltingNode(
        "this node's replicated store began with the voters "
            + voters.stream().map(NodeId::toString).collect(Collectors.joining(","))
            + ", but the node was started with different ones: start it with the original list,"
            + " and change the voters with `dcore voters --add` and `--remove`");
  }
}
