package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.identity.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The inputs of [Raft]: messages, timers, client requests, and notifications that an effect has
/// completed. A write must be reported as complete only once it is durable.
///
/// A request carries a `ticket`, which is any object that the caller chooses. The answer carries
/// the same ticket, so that the caller can match it to the request.
public sealed interface RaftInput {
  /// The state recovered from disk. It must be the first input, and is given once.
  ///
  /// @param ballot the saved term and vote
  /// @param boundary the last compacted entry, which precedes `entries`
  /// @param entries the durable log after the boundary, without gaps
  /// @param applied the last index that the state machine has applied, which is at least the
  ///   boundary's index
  /// @param cut whether acknowledged entries may be missing from the end of the log. Once true, it
  ///   must be true at every start until [RaftEffect.Whole] reports that the entries were recovered
  /// @param setAside a damaged log that may still contain the missing entries, or null
  record Start(
      Ballot ballot,
      Boundary boundary,
      List<Entry> entries,
      long applied,
      boolean cut,
      @Nullable SetAside setAside)
      implements RaftInput {
    public Start {
      entries = List.copyOf(entries);
    }
  }

  /// A damaged log that was moved aside and replaced by a new one.
  ///
  /// @param end an upper bound on the term and index of the damaged log's last entry, or null if
  ///   none is known
  /// @param intact the consecutive entries that are still readable, starting after the last
  ///   compacted entry
  record SetAside(@Nullable LogEnd end, List<Entry> intact) {
    public SetAside {
      intact = List.copyOf(intact);
    }
  }

  record Received(NodeId from, RaftMessage message) implements RaftInput {}

  record TimerFired(RaftTimer timer) implements RaftInput {}

  /// Answers [RaftEffect.SaveBallot]: the term and vote are durable.
  record BallotSaved(Ballot ballot) implements RaftInput {}

  /// Answers [RaftEffect.Append]: the log is durable up to this entry.
  record LogDurable(long index, long term) implements RaftInput {}

  /// A batch of commands. Each is answered within the step by [RaftEffect.Accepted] or
  /// [RaftEffect.NotAccepted]. Once one is rejected, so are the rest, which preserves their order.
  record Propose(List<Proposal> proposals) implements RaftInput {
    public Propose {
      proposals = List.copyOf(proposals);
    }
  }

  /// A command for the log.
  ///
  /// @param ticket any object; it is returned with the answer
  record Proposal(Object ticket, byte[] command) {}

  /// Requests a read index. Answered once, by [RaftEffect.ReadAt] or [RaftEffect.ReadFailed].
  record Read(Object ticket) implements RaftInput {}

  /// Replaces the voters. Answered once, by [RaftEffect.Reconfigured].
  ///
  /// @param version the newest command version that may occur in the log. A new voter's state
  ///   machine must support this version
  record Reconfigure(Object ticket, List<NodeId> voters, int version) implements RaftInput {
    public Reconfigure {
      voters = List.copyOf(voters);
    }
  }

  /// Replaces the quorum policy. Answered once, by [RaftEffect.Reconfigured].
  ///
  /// @param force whether to set the policy even if the live voters do not satisfy it. Writes are
  ///   then blocked
  record SetPolicy(Object ticket, QuorumPolicy policy, boolean force) implements RaftInput {}

  /// Transfers leadership to the voter `to`. If that is [NodeId#NONE], the most up-to-date voter is
  /// chosen.
  record Transfer(NodeId to) implements RaftInput {}

  /// The connection to the peer broke, so messages that were sent to it may be lost.
  record Disconnected(NodeId peer) implements RaftInput {}

  /// The failure detector reports that the peer has died, left or restarted. If the peer was the
  /// leader, an election can start early.
  record Gone(NodeId peer) implements RaftInput {}

  /// The leader has just refused this node's connection and fallen silent, so its process has
  /// probably exited. Unlike [Gone], this is something that this node has just observed itself, so
  /// it starts an election at once.
  record Exited(NodeId leader) implements RaftInput {}

  /// Drops the applied entries up to this index from memory.
  record Compact(long through) implements RaftInput {}

  /// Answers [RaftEffect.ReadLog].
  ///
  /// @param previousTerm the term of the entry at `from - 1`
  /// @param entries consecutive entries starting at `from`, or an empty list if that entry has been
  ///   compacted
  record LogRead(NodeId to, long from, long previousTerm, List<Entry> entries)
      implements RaftInput {
    public LogRead {
      entries = List.copyOf(entries);
    }
  }

  /// Answers [RaftEffect.TakeSnapshot].
  ///
  /// @param index the last index that the snapshot covers
  record SnapshotTaken(long index) implements RaftInput {}

  /// Answers [RaftEffect.ReadChunk].
  record ChunkRead(NodeId to, RaftMessage.Chunk chunk) implements RaftInput {}

  /// Answers [RaftEffect.Stage] or [RaftEffect.Install] if the snapshot is too large or unusable.
  record NotStaged() implements RaftInput {}

  /// Stops the replica, because it has failed or because a restore from backup has replaced its
  /// group. A leader transfers leadership and steps down. All pending requests are answered.
  record Stop() implements RaftInput {}

  /// Answers [RaftEffect.Install]: the snapshot and the emptied log are both durable.
  record Installed(Boundary boundary) implements RaftInput {}
}
