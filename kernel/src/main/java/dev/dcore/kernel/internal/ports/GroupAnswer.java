package dev.dcore.kernel.internal.ports;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointEffect;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.persistence.state.StateView;
import java.util.List;

/// The answer to a [GroupRequest], which is a request to this node's Raft group.
public sealed interface GroupAnswer {
  /// The reply to a client's call, or the reason why another request failed.
  record Replied(ClientReply reply) implements GroupAnswer {}

  /// The replica's status.
  ///
  /// @param state the index of the last entry that the state machine has applied
  /// @param checkpoint the index of the last entry in the newest complete checkpoint, or 0 if there
  ///   is none
  /// @param notes human-readable warnings about the replica
  /// @param failing why checkpoints are failing, or empty if they are not. The text also appears in
  ///   `notes`
  /// @param stopped why the replica has stopped, or empty if it is running
  record Status(
      RaftStatus raft,
      long state,
      long keys,
      long bytes,
      long checkpoint,
      String notes,
      String failing,
      String stopped)
      implements GroupAnswer {}

  /// The store's size and capacity, as this replica knows them.
  ///
  /// @param heldBytes the size of all keys and values, including the overhead per key
  /// @param heldBytesMax the limit above which writes that add data are refused
  record Usage(long heldBytes, long heldBytesMax) implements GroupAnswer {}

  /// Reports whether the replica has stopped.
  ///
  /// @param why the error that stopped the replica, or [Refusal#NONE] if it is running
  record Failure(Refusal why) implements GroupAnswer {}

  /// A snapshot of the replica's state.
  ///
  /// @param view the state. Another thread may read it, and the receiver must close it
  record Snapshot(StateView view) implements GroupAnswer {}

  record Checkpointed(CheckpointEffect.Completed checkpoint) implements GroupAnswer {}

  /// Confirms that a watch was created.
  ///
  /// @param position the log position at which the watch begins
  record Watching(long watch, long position) implements GroupAnswer {}

  /// Delivers a watch's notifications.
  ///
  /// @param notices the notifications, in the state machine's own encoding
  record Noticed(List<byte[]> notices) implements GroupAnswer {
    public Noticed {
      notices = List.copyOf(notices);
    }
  }

  /// Answers [GroupRequest.TakeNoticesUpTo] with the limit that the next notice needs.
  record NoticeTooLarge(long bytes) implements GroupAnswer {}

  record Done() implements GroupAnswer {}

  static GroupAnswer rejected(String reason) {
    return rejected(ErrorCode.FAILED_PRECONDITION, reason);
  }

  static GroupAnswer rejected(ErrorCode code, String reason) {
    return new Replied(new ClientReply.Rejected(code, reason));
  }
}
