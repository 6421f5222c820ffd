package dev.dcore.node.store;

import static dev.dcore.node.admin.Routes.await;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.io.persistence.BackupFile;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.checkpoint.CheckpointEffect;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.runtime.StoreAnswer;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Group;
import dev.dcore.node.NodeStore;
import dev.dcore.node.api.Json;
import dev.dcore.node.api.Server;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/// Serves [StoreApi].
final class StoreRoutes {
  /// Each holds the state as it was, with all that is overwritten meanwhile.
  private static final int BACKUPS_MAX = 2;

  private final StoreFeature store;
  private final NodeStore own;
  private final Semaphore backups = new Semaphore(BACKUPS_MAX);

  StoreRoutes(StoreFeature store) {
    this.store = store;
    this.own = store.own();
  }

  void serve(Server server) {
    server.serve(StoreApi.STATUS, _ -> status());
    server.serve(StoreApi.CHECKPOINT, _ -> checkpoint(false));
    server.serve(StoreApi.COMPACT, _ -> checkpoint(true));
    server.respond(StoreApi.BACKUP, (asked, _) -> backup(asked.read()));
  }

  private StoreApi.StoreStatus status() throws RequestRefused {
    StoreAnswer.Status status = await(own.status());
    return new StoreApi.StoreStatus(
        store.origin(),
        status.position(),
        status.keys(),
        status.keyAndValueBytes(),
        status.checkpoint(),
        status.checkpointPosition(),
        status.logFirst(),
        status.logLast(),
        Json.orNull(status.readOnly()),
        status.notes());
  }

  /// @param compact whether to write enough checkpoints that the log up to now can go
  private StoreApi.Checkpoint checkpoint(boolean compact) throws RequestRefused {
    Optional<Group> replicated = store.group();
    if (replicated.isEmpty()) {
      StoreAnswer.Checkpointed done = await(compact ? own.compact() : own.checkpoint());
      return checkpointed(done.checkpoint(), await(own.status()).logFirst());
    }
    Group group = replicated.get();
    CheckpointEffect.Completed done = await(compact ? group.compact() : group.checkpoint());
    return checkpointed(done, await(group.status()).raft().boundary());
  }

  private StoreApi.Checkpoint checkpointed(CheckpointEffect.Completed done, long logFirst) {
    return new StoreApi.Checkpoint(
        store.origin(),
        done.ordinal(),
        done.position(),
        logFirst,
        done.chunksWritten(),
        done.chunksKept(),
        done.bytesWritten());
  }

  /// Writes the state as it is now; writes continue meanwhile. A backup that is cut off is
  /// incomplete, and says so when it is read.
  private Answer backup(ReadLevel level) throws RequestRefused {
    if (!backups.tryAcquire()) {
      throw new RequestRefused(
          503,
          ErrorCode.OVERLOADED,
          BACKUPS_MAX + " backups are already in progress: try again when one has ended");
    }
    Answer.Writer readable = null;
    try {
      readable = readable(level);
    } finally {
      if (readable == null) {
        backups.release();
      }
    }
    Answer.Writer writer = readable;
    return Answer.written(
        "application/octet-stream",
        out -> {
          try {
            writer.write(out);
          } finally {
            backups.release();
          }
        });
  }

  /// A store that cannot be read is refused here, before the answer begins.
  private Answer.Writer readable(ReadLevel level) throws RequestRefused {
    Optional<Group> replicated = store.group();
    if (replicated.isEmpty()) {
      await(own.status());
      return own::backup;
    }
    Group group = replicated.get();
    if (level == ReadLevel.LOCAL) {
      StateView state = await(group.stateAlone());
      return out -> {
        try (state) {
          BackupFile.write(state, out);
        }
      };
    }
    String stopped = await(group.status()).stopped();
    if (!stopped.isEmpty()) {
      throw unconfirmed(new RequestRefused(503, stopped));
    }
    try {
      // After it, this replica has all that was acknowledged before.
      var _ = await(group.keyValues().get(new byte[1], ReadLevel.FOLLOWER));
    } catch (RequestRefused e) {
      throw unconfirmed(e);
    }
    return group::backup;
  }

  private RequestRefused unconfirmed(RequestRefused why) {
    return new RequestRefused(
        why.status(),
        why.code(),
        why.getMessage()
            + "; if a majority of the voters is gone for good, `dcore backup FILE --read local"
            + " --agent "
            + store.origin().name()
            + "` takes what this agent has");
  }
}
