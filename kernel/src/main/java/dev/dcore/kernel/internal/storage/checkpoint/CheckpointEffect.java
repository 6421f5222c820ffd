package dev.dcore.kernel.internal.storage.checkpoint;

import dev.dcore.kernel.persistence.DiskOperation;
import java.util.List;

/// The disk operations and notifications that [Checkpoints] emits.
public sealed interface CheckpointEffect {
  /// Requests a disk operation. Its result is passed back as a [CheckpointInput.Disk] with the same
  /// `ticket`, which is the operation's id.
  record Operation(long ticket, DiskOperation operation) implements CheckpointEffect {}

  /// Loading has finished: the storage backend is at least as recent as the newest intact
  /// checkpoint. The caller replays the later entries from the log.
  ///
  /// @param ordinal the checkpoint's number; 0 if there is none
  /// @param position the state's version, which advances with each applied log entry
  /// @param index the last log entry that the state includes
  /// @param damages the corruption that caused any newer checkpoints to be skipped
  record Loaded(long ordinal, long position, long index, List<Damage> damages)
      implements CheckpointEffect {
    public Loaded {
      damages = List.copyOf(damages);
    }
  }

  /// The checkpoint directory cannot be listed. The caller must stop: the state is unknown, and a
  /// new checkpoint could get a lower ordinal than existing ones.
  record Unlisted(String reason) implements CheckpointEffect {
    /// Returns the message for the operator.
    public String sentence() {
      return "its checkpoints cannot be listed (" + reason + ")";
    }
  }

  /// A checkpoint is durable and has been verified by reading it back.
  ///
  /// @param index the last log entry that it includes
  /// @param droppable the index up to which log entries may be deleted, because every retained
  ///   checkpoint includes them. It is 0 while there are too few checkpoints
  /// @param chunksKept the number of chunks shared with an earlier checkpoint
  record Completed(
      long ordinal,
      long position,
      long index,
      long droppable,
      int chunksWritten,
      int chunksKept,
      long bytesWritten)
      implements CheckpointEffect {}

  /// The checkpoint was abandoned. Earlier checkpoints are unaffected.
  record Failed(long ordinal, String reason) implements CheckpointEffect {}

  /// A corrupt or unreadable part of a checkpoint.
  ///
  /// @param file the path relative to the data directory
  /// @param offset the start of the affected manifest or chunk
  record Damage(String file, long offset, String reason) {
    @Override
    public String toString() {
      return file + " is damaged at byte " + offset + ": " + reason;
    }
  }
}
