package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import org.jspecify.annotations.Nullable;

/// What [Raft] asks its caller to do, and what it reports. The caller must handle the effects in
/// order: a [Send] may depend on the [SaveBallot] and [Append] effects before it.
public sealed interface RaftEffect {
  /// Sends a message, but only after the writes that it depends on are durable.
  /// [RaftMessage#requiredDurability] says which writes those are. Messages to the same node stay
  /// in order if they wait for the same kind of write.
  record Send(NodeId to, RaftMessage message) implements RaftEffect {}

  /// Persists the term and vote; answered by [RaftInput.BallotSaved]. It supersedes an earlier save
  /// that has not started.
  record SaveBallot(Ballot ballot) implements RaftEffect {}

  /// Appends to the log on disk. One [RaftInput.LogDurable] may answer several appends.
  record Append(Entry entry) implements RaftEffect {}

  /// Deletes the entry at this index and all later ones.
  record TruncateFrom(long index) implements RaftEffect {}

  record SetTimer(RaftTimer timer, long deadlineNanos) implements RaftEffect {}

  record CancelTimer(RaftTimer timer) implements RaftEffect {}

  /// The commit index has advanced: apply the entries up to it, in order. They may not be on this
  /// node's disk yet.
  record Committed(long through) implements RaftEffect {}

  /// The outcome of a proposal, read or reconfiguration.
  sealed interface Answer extends RaftEffect {
    /// Returns the ticket, an opaque id that the caller passed with the request.
    Object ticket();
  }

  /// The leader has appended the proposed command to its log. To learn the outcome, check the entry
  /// that is eventually applied at `index`. If its term is `term`, the command has taken effect.
  /// Otherwise the command was overwritten.
  record Accepted(Object ticket, long index, long term) implements Answer {}

  /// The proposal was rejected and had no effect.
  ///
  /// @param leader the node to retry at, or null if unknown
  record NotAccepted(Object ticket, String reason, @Nullable NodeId leader) implements Answer {}

  /// The read may be served once the state machine has applied the log up to `index` (Raft's read
  /// index).
  record ReadAt(Object ticket, long index) implements Answer {}

  record ReadFailed(Object ticket, String reason, @Nullable NodeId leader) implements Answer {}

  /// The outcome of a configuration change.
  ///
  /// @param refusal [Refusal#NONE] on success. After `UNAVAILABLE`, a retry may succeed once a
  ///   leader is established. After `INDETERMINATE`, the next leader may still complete the change
  record Reconfigured(Object ticket, Refusal refusal) implements Answer {}

  /// This node's role or its leader has changed. After a loss of leadership, the outcome of
  /// accepted but unapplied proposals is unknown.
  ///
  /// @param leader the current leader, or null if none is known
  record RoleChanged(Role role, long term, @Nullable NodeId leader) implements RaftEffect {}

  /// Reads entries that are no longer in memory. The caller answers with [RaftInput.LogRead].
  ///
  /// @param to the follower that needs the entries
  /// @param from the first index to read
  /// @param through the last index that may be read
  /// @param bytesMax the limit on the entries' total size. A single larger entry is still read.
  record ReadLog(NodeId to, long from, long through, int bytesMax) implements RaftEffect {}

  /// Pins the current state as a snapshot. The caller must answer with [RaftInput.SnapshotTaken]
  /// synchronously, within the same step.
  record TakeSnapshot() implements RaftEffect {}

  /// No follower needs the last snapshot any more.
  record ReleaseSnapshot() implements RaftEffect {}

  /// Reads a chunk of the pinned snapshot; answered by [RaftInput.ChunkRead].
  record ReadChunk(NodeId to, RaftMessage.AskChunk asked) implements RaftEffect {}

  /// Stores a chunk of the leader's snapshot. It has no effect on the state until [Install].
  ///
  /// @param first whether to discard previously staged chunks
  record Stage(byte[] content, boolean first) implements RaftEffect {}

  /// Discards the staged chunks.
  record Unstage() implements RaftEffect {}

  /// Replaces the state with the staged snapshot. The log then restarts after `boundary`, the last
  /// entry that the snapshot covers. The caller answers with [RaftInput.Installed].
  record Install(Boundary boundary) implements RaftEffect {}

  /// The log is complete again: the node has recovered the entries that it lost to disk damage
  /// ([LogLossRecovery]). It need not repeat the recovery when it next starts.
  ///
  /// @param remark a warning for the operator, or an empty string
  record Whole(String remark) implements RaftEffect {}

  record Trace(RaftTrace event) implements RaftEffect {}
}
