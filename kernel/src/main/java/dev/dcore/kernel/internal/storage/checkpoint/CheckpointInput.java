package dev.dcore.kernel.internal.storage.checkpoint;

import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.state.StateView;

/// The inputs of the [Checkpoints] state machine, which saves snapshots of the state to disk and
/// loads them at startup.
public sealed interface CheckpointInput {
  /// Loads the newest intact checkpoint into the state's storage backend. Send it once, as the
  /// first input.
  ///
  /// @param ownerHigh the high 64 bits of the node's id
  /// @param ownerLow the low 64 bits of the node's id
  record Open(long ownerHigh, long ownerLow) implements CheckpointInput {}

  /// Starts writing a checkpoint. Allowed only while [Checkpoints#idle] returns true.
  ///
  /// @param snapshot the state to save. It is closed once it has been written or the checkpoint has
  ///   failed
  /// @param index the index of the last log entry that the snapshot includes
  record Begin(StateView snapshot, long index) implements CheckpointInput {}

  /// A requested disk operation has completed.
  record Disk(DiskEvent event) implements CheckpointInput {}
}
