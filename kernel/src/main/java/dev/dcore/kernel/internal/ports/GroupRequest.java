package dev.dcore.kernel.internal.ports;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.kernel.internal.store.client.ClientCall;
import java.util.List;

/// Requests to this node's replica of its Raft group. Each gets exactly one [GroupAnswer].
public sealed interface GroupRequest {
  /// A client's call; answered by [GroupAnswer.Replied].
  record Call(ClientCall call) implements GroupRequest {}

  /// Starts a watch, which buffers notifications on this node. Answered by [GroupAnswer.Watching]
  /// once the replica is open, or by [GroupAnswer.Done] if the request modifies an existing watch.
  ///
  /// @param question what to watch, in the state machine's own encoding
  record Watch(byte[] question) implements GroupRequest {}

  /// Long-polls a watch. Answered by [GroupAnswer.Noticed] as soon as there is a notification. A
  /// second poll replaces a waiting one, which gets an empty answer.
  record TakeNotices(long watch) implements GroupRequest {}

  /// Like [TakeNotices], for a caller that has memory for about `bytesMax` of notices. If the next
  /// one is larger, it stays at the replica, and the answer is [GroupAnswer.NoticeTooLarge]. An
  /// upstream may ignore the limit.
  record TakeNoticesUpTo(long watch, long bytesMax) implements GroupRequest {}

  record EndWatch(long watch) implements GroupRequest {}

  record AskStatus() implements GroupRequest {}

  /// Asks for the store's size and capacity. Answered by [GroupAnswer.Usage].
  record AskUsage() implements GroupRequest {}

  /// Asks which failure, if any, has stopped the replica. Answered by [GroupAnswer.Failure].
  record AskFailure() implements GroupRequest {}

  /// Replaces the set of voters. Only the leader accepts it.
  record Reconfigure(List<NodeId> voters) implements GroupRequest {
    public Reconfigure {
      voters = List.copyOf(voters);
    }
  }

  /// Adds and removes voters, relative to the leader's current set, so that concurrent changes do
  /// not undo each other. Only the leader accepts it.
  record ChangeVoters(List<NodeId> add, List<NodeId> remove) implements GroupRequest {
    public ChangeVoters {
      add = List.copyOf(add);
      remove = List.copyOf(remove);
    }
  }

  /// Sets the quorum policy for commits. Only the leader accepts it.
  ///
  /// @param force whether to set it even if the live voters cannot satisfy it, which blocks writes
  record SetPolicy(QuorumPolicy policy, boolean force) implements GroupRequest {}

  /// Starts to transfer the leadership to another voter. Only the leader accepts it, and the answer
  /// does not wait for the outcome.
  record TransferLeadership(NodeId to) implements GroupRequest {}

  /// Takes a snapshot of the replica's state. Answered by [GroupAnswer.Snapshot].
  record TakeSnapshot() implements GroupRequest {}

  /// Like [TakeSnapshot], but for a backup. The snapshot also has metadata that lets a store
  /// restored from it recognize replicas of the original store.
  record TakeBackup() implements GroupRequest {}

  /// Allows the replica to discard its data and join a store that was restored from a backup. After
  /// [Delivery.ReplicaSuperseded], the application first saves the result of [TakeAll] durably, and
  /// then sends this request. Answered by [GroupAnswer.Done].
  ///
  /// @param savedPosition the log position of the saved snapshot
  record FollowRestore(long savedPosition) implements GroupRequest {}

  /// Takes a snapshot for disaster recovery, when the other replicas are permanently lost. It
  /// includes the tail of the log, which may not be committed. Even a stopped replica answers if
  /// its state is intact. Answered by [GroupAnswer.Snapshot].
  ///
  /// @param partly whether a partial snapshot is acceptable if a log entry cannot be applied. If
  ///   so, the replica warns and returns the state before that entry. Otherwise the request fails
  record TakeAll(boolean partly) implements GroupRequest {}

  /// Writes checkpoints of this replica. Answered by [GroupAnswer.Checkpointed] when all are
  /// complete.
  ///
  /// @param count the number of checkpoints to write. One is enough to save the state. To allow the
  ///   current log to be deleted as well, write
  ///   [dev.dcore.kernel.internal.storage.checkpoint.CheckpointConfig#KEPT_MIN] checkpoints
  record Checkpoint(int count) implements GroupRequest {}
}
