package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.io.internal.backup.BackupFormat;
import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.disk.inspection.LogInspector;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.crdt.BackupMerge;
import dev.dcore.kernel.internal.protocols.crdt.Leaderless;
import dev.dcore.kernel.internal.replica.BallotSlots;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.log.LogIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/// Merges a backup's replicated data types (CRDTs) into the directory of a stopped node. Newer
/// changes in the directory are kept, so a merge may be interrupted and repeated.
final class RestoredExtras {
  private static final String PREFIX = Leaderless.KEYS + "-";
  private static final String LOG = PREFIX + OfflineKeys.CONFIG.log().directory();

  /// The subdirectory to which the existing CRDT files are moved if they are too damaged to open.
  private static final String DAMAGED = Leaderless.KEYS + ".damaged";

  private RestoredExtras() {}

  /// Merges the backup's CRDTs into the directory. Call it before the key-value store is replaced,
  /// so that a crash cannot leave a restored store without its CRDTs.
  ///
  /// @param directory the node's data directory, which the caller must have locked
  /// @param notes a callback that receives a message if newer changes took precedence over the
  ///   backup
  /// @throws IOException if the backup cannot be read or merged
  static void restore(Path backup, BackupContents contents, Path directory, Consumer<String> notes)
      throws IOException, InterruptedException {
    if (BackupFormat.version(backup) == BackupFormat.STORE_ONLY) {
      return;
    }
    NodeId self = IdentityDirectory.settle(directory);
    if (contents.dataTypes().isUsed() && !merge(backup, directory, self, notes, false)) {
      setAside(directory);
      boolean _ = merge(backup, directory, self, notes, true);
    }
  }

  /// Makes one attempt at the merge.
  ///
  /// @param isLastAttempt whether this is the final attempt, which throws instead of returning
  ///   false
  /// @return false if the directory's existing CRDT files are too damaged to open
  private static boolean merge(
      Path backup, Path directory, NodeId self, Consumer<String> notes, boolean isLastAttempt)
      throws IOException, InterruptedException {
    Path log = directory.resolve(LOG);
    LogIdentity found = Files.isDirectory(log) ? LogInspector.inspect(log).identity() : null;
    // The cluster's label is read from the existing log. An empty string means that it is unknown.
    String cluster = found == null ? "" : found.cluster();
    boolean opened = false;
    OfflineKeys keys = new OfflineKeys(directory, Leaderless.KEYS, self, cluster);
    try (keys) {
      keys.open(_ -> {});
      BackupMerge merge = new BackupMerge(keys);
      opened = true;
      read(backup, merge);
      if (merge.changed() > 0) {
        notes.accept(
            "the directory %s keeps a later change or deletion for %d of the merged entries"
                .formatted(directory, merge.changed()));
      }
      if (cluster.isEmpty()) {
        keys.compact();
      }
    } catch (UncheckedIOException | MalformedFrame e) {
      String reason = Objects.requireNonNullElse(e.getCause(), e).getMessage();
      if (opened || isLastAttempt || !(keys.isBroken() || e instanceof MalformedFrame)) {
        throw new IOException("the replicated data cannot be restored: " + reason, e);
      }
      LoggerFactory.getLogger(RestoredExtras.class)
          .warn("Moving the damaged replicated data in {} to {}: {}", directory, DAMAGED, reason);
      return false;
    }
    if (cluster.isEmpty()) {
      dropLog(directory);
    }
    return true;
  }

  private static void read(Path backup, BackupMerge merge) throws IOException, MalformedFrame {
    BackupFormat.Entries entries = merge::add;
    BackupFormat.reread(
        backup, BackupFormat.Section.DATA_TYPES, (_, chunk) -> entries.takeAll(chunk));
    merge.end();
  }

  /// Deletes the CRDT log, whose data is already in the checkpoints. A log must record its
  /// cluster's label, but the restore had to create this one without knowing the label, so the node
  /// could not use it.
  ///
  /// A marker file is left in the log directory, because a starting node loads the CRDTs only if
  /// that directory is not empty.
  private static void dropLog(Path directory) throws IOException {
    for (String ballot : BallotSlots.NAMES) {
      Files.deleteIfExists(directory.resolve(PREFIX + ballot));
    }
    FileDisk.syncDirectory(directory);
    Path log = directory.resolve(LOG);
    PrivateFiles.deleteTree(log);
    PrivateFiles.createDirectories(log);
    PrivateFiles.replace(log.resolve("restored"), "");
  }

  private static void setAside(Path directory) throws IOException {
    Path aside = directory.resolve(DAMAGED);
    PrivateFiles.createDirectories(aside);
    Path destination = Files.createTempDirectory(aside, "");
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "*")) {
      for (Path file : files) {
        PrivateFiles.move(file, destination.resolve(file.getFileName()));
      }
    }
    FileDisk.syncDirectory(destination);
    FileDisk.syncDirectory(directory);
  }
}
