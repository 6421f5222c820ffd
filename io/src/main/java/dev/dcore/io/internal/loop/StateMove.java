package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.platform.MonotonicClock;
import dev.dcore.io.persistence.StateBackend;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointConfig;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointEffect;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointInput;
import dev.dcore.kernel.internal.storage.checkpoint.Checkpoints;
import dev.dcore.kernel.internal.store.HistoryLimits;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.StoreLimits;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Moves the store's data out of a [StateBackend], so that a node can switch to another backend.
/// The data is written to checkpoint files, which every backend can load. A crash during the
/// migration leaves the original data intact.
final class StateMove {
  private final StateStore store;
  private int checkpointsLeft = CheckpointConfig.KEPT_MIN;
  private @Nullable String failure;

  private StateMove(StateStore store) {
    this.store = store;
  }

  /// Writes the data of the backend named `kind` to checkpoints, and then deletes that backend's
  /// files.
  ///
  /// @param memoryMax the process's heap size if the data is moving into memory, and otherwise
  ///   `Long.MAX_VALUE`
  /// @throws IOException if the migration fails, which leaves the data unchanged
  static void toCheckpoints(Path dataDirectory, String kind, long memoryMax) throws IOException {
    try (KeptState from = KeptState.open(StateBackend.named(kind), dataDirectory)) {
      StateStore store = new StateStore(from);
      requireRoom(store.latest(), kind, memoryMax);
      if (store.position() > 0) {
        new StateMove(store).run(dataDirectory);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while moving the state", e);
    }
    KeptState.delete(dataDirectory);
  }

  /// Checks that the store's data and history fit into a heap of `memoryMax` bytes.
  static void requireRoom(StateView state, String kind, long memoryMax) throws IOException {
    long bytes = state.keyAndValueBytes() + state.keys() * StoreLimits.KEY_OVERHEAD_BYTES;
    long bytesMax = StoreLimits.ofHeap(memoryMax).stateBytesMax();
    if (bytes > bytesMax) {
      throw new IOException(
          "the store holds "
              + (bytes >> 20)
              + " MiB, and this node has memory for "
              + (bytesMax >> 20)
              + " MiB: start it with more memory, or as before with --state "
              + kind);
    }
    long room = bytesMax - bytes + HistoryLimits.shareBytes(bytesMax);
    if (state.historyBytes() > room) {
      throw new IOException(
          "the store's history has "
              + (state.historyBytes() >> 20)
              + " MiB, and this node has memory for "
              + (room >> 20)
              + " MiB of it: first run all voters with --state "
              + kind
              + " and a smaller --history-size");
    }
  }

  private void run(Path dataDirectory) throws IOException, InterruptedException {
    OfflineDisk offline = new OfflineDisk("move", dataDirectory);
    try {
      FileDisk disk = offline.disk;
      NodeId self = IdentityDirectory.settle(dataDirectory);
      Checkpoints checkpoints =
          new Checkpoints(new MemoryBytes(), disk::buffer, CheckpointConfig.DEFAULT, 0);
      step(disk, checkpoints, new CheckpointInput.Open(self.high(), self.low()));
      while (failure == null && checkpointsLeft > 0) {
        if (checkpoints.idle()) {
          step(disk, checkpoints, new CheckpointInput.Begin(store.snapshot(), store.position()));
        }
        step(disk, checkpoints, new CheckpointInput.Disk(offline.next()));
      }
      if (failure != null) {
        throw new IOException(failure);
      }
    } finally {
      offline.close();
    }
  }

  private void step(FileDisk disk, Checkpoints checkpoints, CheckpointInput input) {
    checkpoints.step(
        MonotonicClock.nowNanos(),
        input,
        effect -> {
          switch (effect) {
            case CheckpointEffect.Operation(long ticket, var operation) ->
                operation.carryOut(disk, ticket);
            // Any existing checkpoints are stale.
            case CheckpointEffect.Loaded _ -> checkpoints.onReplaced();
            case CheckpointEffect.Completed _ -> checkpointsLeft--;
            case CheckpointEffect.Failed(long _, String reason) -> failure = reason;
            case CheckpointEffect.Unlisted(String reason) -> failure = reason;
          }
        });
  }
}
