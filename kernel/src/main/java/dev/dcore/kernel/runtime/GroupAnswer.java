package dev.dcore.kernel.runtime;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.persistence.checkpoint.CheckpointEffect;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.ClientReply;
import java.util.List;

/// Answer to a [GroupRequest].
@Internal
public sealed interface GroupAnswer {
  /// The answer to a client's call, or why another request was not done.
  record Replied(ClientReply reply) implements GroupAnswer {}

  /// @param state the last entry that the state machine has applied
  /// @param checkpoint the last entry that is in the newest whole checkpoint, or 0
  /// @param notes what is odd about the replica, each one sentence
  /// @param failing why there is no newer checkpoint, or empty; the notes say it as well
  /// @param stopped why it takes nothing, or empty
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

  /// Bytes that the store holds and may hold, as this replica knows them.
  ///
  /// @param heldBytes the size of all keys and values, including the overhead per key
  /// @param heldBytesMax the limit above which writes that add to it are refused
  record Usage(long heldBytes, long heldBytesMax) implements GroupAnswer {}

  /// @param why what has stopped the replica, with its code; [Refusal#NONE] while it runs
  record Failure(Refusal why) implements GroupAnswer {}

  /// @param view another thread may read it; the receiver closes it
  record Snapshot(StateView view) implements GroupAnswer {}

  record Checkpointed(CheckpointEffect.Completed checkpoint) implements GroupAnswer {}

  /// @param position of the state that the watch begins with
  record Watching(long watch, long position) implements GroupAnswer {}

  /// @param notices in the words of the state machine's companion
  record Noticed(List<byte[]> notices) implements GroupAnswer {
    public Noticed {
      notices = List.copyOf(notices);
    }
  }

  record Done() implements GroupAnswer {}

  static GroupAnswer rejected(String reason) {
    return new Replied(new ClientReply.Rejected(reason));
  }

  static GroupAnswer rejected(ErrorCode code, String reason) {
    return new Replied(new ClientReply.Rejected(code, reason));
  }
}
