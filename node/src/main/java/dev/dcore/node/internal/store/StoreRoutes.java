package dev.dcore.node.internal.store;

import static dev.dcore.node.admin.Routes.await;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.io.internal.backup.BackupExtras;
import dev.dcore.io.internal.backup.BackupFormat;
import dev.dcore.io.internal.backup.EtcdTrailer;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.StoreAnswer;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointEffect;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Group;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.endpoints.Server;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/// Serves [StoreApi] from the node's replica or standalone store. Unless a local read is requested,
/// a backup includes every write that was acknowledged before the request.
record StoreRoutes(StoreFeature store) {

  void serve(Server server) {
    server.serve(StoreApi.STATUS, _ -> status());
    server.serve(StoreApi.CHECKPOINT, _ -> checkpoint(false));
    server.serve(StoreApi.COMPACT, _ -> checkpoint(true));
    server.respond(
        StoreApi.BACKUP,
        (request, _) -> Answer.written("application/octet-stream", backup(request)));
    server.serve(StoreApi.RECORD_BACKUP, _ -> recordBackup());
  }

  private StoreApi.StoreStatus status() throws RequestRefused {
    StoreAnswer.Status status = files();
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

  /// Returns the state of the store's files. Opens a standalone store that has not been used yet.
  private StoreAnswer.Status files() throws RequestRefused {
    Delivery delivery = await(store.homeReplica().context().command(Command.UseStore::new));
    return switch (((Delivery.StoreAnswered) delivery).answer()) {
      case StoreAnswer.Status status -> status;
      case StoreAnswer.Rejected(String reason) ->
          await(
              CompletableFuture.failedFuture(
                  new GroupFailed(ErrorCode.FAILED_PRECONDITION, reason)));
    };
  }

  /// Writes a checkpoint.
  ///
  /// @param compact whether to write enough checkpoints to truncate the whole current log
  private StoreApi.Checkpoint checkpoint(boolean compact) throws RequestRefused {
    Group group = store.home();
    CheckpointEffect.Completed done = await(compact ? group.compact() : group.checkpoint());
    long logFirst =
        store.group().isEmpty() ? files().logFirst() : await(group.status()).raft().boundary();
    return new StoreApi.Checkpoint(
        store.origin(),
        done.ordinal(),
        done.position(),
        logFirst,
        done.chunksWritten(),
        done.chunksKept(),
        done.bytesWritten());
  }

  /// Implements [StoreFeature#writeEtcdSnapshot]: writes a backup, followed by an [EtcdTrailer].
  void writeEtcdSnapshot(OutputStream to) throws IOException {
    EtcdTrailer trailer = new EtcdTrailer();
    try {
      backup(new StoreApi.Backup(ReadLevel.LINEARIZABLE, BackupFormat.COMPLETE, false))
          .write(trailer.writing(to));
    } catch (RequestRefused e) {
      throw new IOException(e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the node is stopping", e);
    }
    to.write(trailer.bytes());
  }

  /// Returns a writer that streams a backup while the store keeps accepting writes. The writer
  /// holds one of the backup permits until it finishes.
  private Answer.Writer backup(StoreApi.Backup request) throws RequestRefused {
    Semaphore permits = store.homeReplica().backups().permits();
    if (!permits.tryAcquire()) {
      throw new RequestRefused(
          503,
          ErrorCode.OVERLOADED,
          Backups.RUNNING_MAX + " backups are already in progress: try again when one has ended");
    }
    Answer.Writer prepared = null;
    try {
      prepared = writer(request);
    } finally {
      if (prepared == null) {
        permits.release();
      }
    }
    Answer.Writer writer = prepared;
    return out -> {
      try {
        writer.write(out);
      } finally {
        permits.release();
      }
    };
  }

  private StoreApi.Origin recordBackup() {
    store.homeReplica().backups().onTaken();
    return store.origin();
  }

  /// Takes the snapshot before the response begins, so that a failure can still set the status
  /// code.
  private Answer.Writer writer(StoreApi.Backup request) throws RequestRefused {
    Backups backups = store.homeReplica().backups();
    boolean complete = request.format() == BackupFormat.COMPLETE;
    boolean mayFetch = request.read() != ReadLevel.LOCAL;
    if (complete && mayFetch) {
      // First fetch the revocations, grants and CRDT data that only other members have.
      var _ = await(backups.collect());
    }
    BackupExtras extras;
    StateView state;
    try {
      extras = complete ? backups.extras(mayFetch) : null;
      state = state(request.read());
    } catch (IOException e) {
      throw new RequestRefused(503, String.valueOf(e.getMessage()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new RequestRefused(503, "the node is stopping");
    }
    return out -> {
      try (state) {
        if (extras == null) {
          BackupFormat.write(state, out);
        } else {
          BackupFormat.write(state, extras, out);
        }
      }
      // Record that a backup was taken. Skip this if the backup is incomplete, or if the caller
      // will record it with a separate request.
      if (!request.unrecorded() && (extras == null || extras.lacks().isEmpty())) {
        backups.onTaken();
      }
    };
  }

  private StateView state(ReadLevel level)
      throws RequestRefused, IOException, InterruptedException {
    Optional<ReplicaGroup> replicated = store.group();
    if (replicated.isEmpty()) {
      var _ = files();
      return store.homeReplica().snapshot();
    }
    ReplicaGroup group = replicated.get();
    if (level == ReadLevel.LOCAL) {
      // Use this replica's own state, without contacting a majority.
      return await(group.stateAlone());
    }
    String stopped = await(group.status()).stopped();
    if (!stopped.isEmpty()) {
      throw withLocalBackupHint(new RequestRefused(503, stopped));
    }
    try {
      // A follower read waits until this replica has applied all acknowledged writes.
      var _ = await(store.homeKeys().get(new byte[1], ReadLevel.FOLLOWER));
    } catch (RequestRefused e) {
      throw withLocalBackupHint(e);
    }
    return store.homeReplica().snapshot();
  }

  private RequestRefused withLocalBackupHint(RequestRefused cause) {
    return new RequestRefused(
        cause.status(),
        cause.code(),
        cause.getMessage()
            + "; if a majority of the voters is gone for good, `dcore backup FILE --read local"
            + " --agent "
            + store.origin().name()
            + "` backs up this agent's replica");
  }
}
