package dev.dcore.node.internal.store;

import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.io.internal.backup.RestoreOptions;
import dev.dcore.io.internal.loop.OfflineGroup;
import dev.dcore.kernel.identity.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Restores a backup into the data directories of stopped nodes. It also resets two auxiliary files
/// that would otherwise still describe the old store: the write times ([KeyTimes]) and, for a
/// standalone store, the deletion times ([DeletedRanges]).
public final class OfflineRestore {
  private OfflineRestore() {}

  /// Verifies a backup, and restores it. Nothing is changed unless the backup is intact.
  public static void run(
      Path backup, List<Path> dataDirectories, List<NodeId> voters, RestoreOptions options)
      throws IOException, InterruptedException {
    run(backup, BackupContents.read(backup), dataDirectories, voters, options);
  }

  /// Restores a backup that the caller has verified; see [OfflineGroup#restore].
  public static void run(
      Path backup,
      BackupContents contents,
      List<Path> dataDirectories,
      List<NodeId> voters,
      RestoreOptions options)
      throws IOException, InterruptedException {
    OfflineGroup.restore(backup, contents, dataDirectories, voters, options);
    boolean standalone = voters.isEmpty() && options.members().isEmpty();
    for (Path directory : dataDirectories) {
      KeyTimes.forget(directory);
      if (standalone) {
        // A backup does not record deletions, so any key that it lacks may have been deleted.
        DeletedRanges.restored(directory, backup);
      }
      // Otherwise the next start could prefer the kind of keys that the backup does not have.
      if (standalone && (contents.hasOnlySharedKeys() || contents.store().whole().keys() > 0)) {
        StoreChoice.record(directory, contents.hasOnlySharedKeys());
      }
    }
  }
}
