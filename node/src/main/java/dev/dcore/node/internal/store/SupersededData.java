package dev.dcore.node.internal.store;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.dcore.io.internal.backup.BackupFormat;
import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.persistence.state.StateFailed;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.node.internal.base.Failures;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Preserves the old data of a replica that was left out when the other replicas were restored from
/// a backup. The old data is saved as a backup file in the data directory. The replica switches to
/// the restored store only after that file is durable and verified. Until then, the replica
/// triggers [#save] repeatedly. Thread-safe.
final class SupersededData {
  private static final Logger LOG = LoggerFactory.getLogger(SupersededData.class);
  private static final String PREFIX = "before-restore";

  private final ReplicaClient replica;
  private final KeptAccess access;
  private final AtomicBoolean saving = new AtomicBoolean();

  SupersededData(ReplicaClient replica, KeptAccess access) {
    this.replica = replica;
    this.access = access;
  }

  /// Saves the old data, and then tells the replica to switch to the restored store. Blocks while
  /// it writes, but returns immediately if another call is in progress.
  void save() {
    if (!saving.compareAndSet(false, true)) {
      return;
    }
    Path directory = replica.context().dataDirectory();
    try (StateView state =
        replica.request(new GroupRequest.TakeAll(true), GroupAnswer.Snapshot.class).get().view()) {
      Path file = directory.resolve(PREFIX + "-" + state.position() + ".dcb");
      if (Files.notExists(file)) {
        write(state, file);
      }
      // Also save the old accounts, so that the restore cannot bring back revoked access.
      access.keep(state);
      FileDisk.syncDirectory(directory);
      LOG.warn("The store was restored without this replica, whose old data is now in {}", file);
      var _ =
          replica.request(new GroupRequest.FollowRestore(state.position()), GroupAnswer.Done.class);
    } catch (IOException | ExecutionException | StateFailed e) {
      LOG.warn(
          "This replica cannot follow the restored store until its old data is saved in {}: {}",
          directory,
          Failures.lineOf(Failures.causeOf(e)));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      saving.set(false);
    }
  }

  private void write(StateView state, Path file) throws IOException, InterruptedException {
    Path partial = file.resolveSibling(PREFIX + ".partial");
    try {
      try (FileChannel out = PrivateFiles.open(partial, CREATE, WRITE, TRUNCATE_EXISTING)) {
        BackupFormat.write(state, replica.backups().extras(false), Channels.newOutputStream(out));
        out.force(true);
      }
      var _ = BackupFormat.verify(partial);
      PrivateFiles.move(partial, file);
    } finally {
      Files.deleteIfExists(partial);
    }
  }
}
