package dev.dcore.kernel.internal.replica.upstream;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;
import java.util.Objects;

/// What an upstream reports about its replica.
///
/// @param leader [NodeId#NONE] if the replica knows none
/// @param position the last applied entry
record ReplicaStatus(
    long term,
    NodeId leader,
    Configuration voters,
    long commit,
    long position,
    long keys,
    long bytes,
    long heldBytes,
    long heldBytesMax) {
  static final RecordCodec<ReplicaStatus> CODEC =
      RecordCodec.plain("replica status", ReplicaStatus.class, Configuration.CODEC);

  static ReplicaStatus of(GroupAnswer.Status status, GroupAnswer.Usage usage) {
    RaftStatus raft = status.raft();
    return new ReplicaStatus(
        raft.term(),
        Objects.requireNonNullElse(raft.leader(), NodeId.NONE),
        raft.configuration(),
        raft.commit(),
        status.state(),
        status.keys(),
        status.bytes(),
        usage.heldBytes(),
        usage.heldBytesMax());
  }

  boolean hasLeader() {
    return !leader.equals(NodeId.NONE);
  }

  boolean hasSameRoles(ReplicaStatus other) {
    return term == other.term && leader.equals(other.leader) && voters.equals(other.voters);
  }

  /// Returns the status of the member, which follows the leader without a log or checkpoints.
  GroupAnswer.Status ofMember() {
    RaftStatus raft =
        new RaftStatus(
            Role.FOLLOWER,
            term,
            hasLeader() ? leader : null,
            0,
            0,
            commit,
            0,
            0,
            voters,
            List.of());
    return new GroupAnswer.Status(raft, position, keys, bytes, 0, "", "", "");
  }
}
