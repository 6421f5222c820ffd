package dev.dcore.node.internal.store;

import dev.dcore.io.internal.backup.BackupFormat;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Media;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Param;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Declares the HTTP operations on a whole store, replicated or standalone: status, checkpoints and
/// backups.
public final class StoreApi {
  public static final Endpoint<None, StoreStatus> STATUS =
      Endpoint.get("/v1/store", "Returns the status of the agent's store files.")
          .returns(StoreStatus.class)
          .needs(Role.READ);

  public static final Endpoint<None, Checkpoint> CHECKPOINT =
      Endpoint.post("/v1/store/checkpoint", "Writes a checkpoint of the agent's replica.")
          .returns(Checkpoint.class)
          .idempotent()
          .needs(Role.OPERATE);

  public static final Endpoint<None, Checkpoint> COMPACT =
      Endpoint.post(
              "/v1/store/compact",
              "Writes enough checkpoints to truncate the log, and returns the last one.")
          .returns(Checkpoint.class)
          .idempotent()
          .needs(Role.OPERATE);

  public static final Endpoint<Backup, Media> BACKUP =
      Endpoint.get("/v1/store/backup", "Returns a backup. `dcore backup` asks for format 2.")
          .takes(Backup.class)
          .returnsMedia("application/octet-stream")
          .refuses(503, "Two backups are already in progress, or the replica has stopped.")
          .audited(true)
          .needs(Role.ADMINISTER); // A backup holds the hashes of passwords.

  public static final Endpoint<None, Origin> RECORD_BACKUP =
      Endpoint.post(
              "/v1/store/backup",
              "Records that a backup was saved, which resets the backup age metric.")
          .returns(Origin.class)
          .needs(Role.ADMINISTER)
          .idempotent();

  private StoreApi() {}

  /// The first fields of every answer about the store.
  public record Origin(
      @Field("The responding agent.") String name,
      @Field(value = "Absent if the agent has a standalone store.", optional = true)
          boolean replicated) {}

  public record StoreStatus(
      @Field(flat = true) Origin origin,
      @Field(alias = "position") long revision,
      long keys,
      @Field("The total size of all keys and values.") long bytes,
      @Field("The number of the newest complete checkpoint, or 0.") long checkpoint,
      @Field(alias = "checkpointPosition") long checkpointRevision,
      long logFirst,
      long logLast,
      @Field("Why the store is read-only; null if it is writable.") @Nullable String readOnly,
      @Field("Anything unusual found when the store was opened.") List<String> notes) {}

  public record Checkpoint(
      @Field(flat = true) Origin origin,
      @Field("The checkpoint's number.") long checkpoint,
      @Field(alias = "position") long revision,
      @Field("The first entry that remains in the log.") long logFirst,
      long chunksWritten,
      @Field("The number of unchanged chunks.") long chunksKept,
      long bytesWritten) {}

  public record Backup(
      @Param(
              value = "`local` copies this agent's replica and needs no majority.",
              orElse = "linearizable")
          ReadLevel read,
      @Param(
              value =
                  "Format 1 holds only the store, and every release can read it. Format 2 adds"
                      + " revocations, access grants and the replicated data types.",
              min = BackupFormat.STORE_ONLY,
              max = BackupFormat.COMPLETE,
              orElse = "1")
          int format,
      @Param(
              "If true, this request does not reset the backup age metric. The caller"
                  + " resets it with a `POST` after saving the backup.")
          boolean unrecorded) {}
}
