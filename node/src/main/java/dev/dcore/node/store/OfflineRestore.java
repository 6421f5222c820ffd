package dev.dcore.node.store;

import dev.dcore.io.backup.BackupContents;
import dev.dcore.io.restore.RestoreOptions;
import dev.dcore.io.runtime.OfflineGroup;
import dev.dcore.kernel.identity.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Restores a backup into the data directories of stopped nodes. It also resets two auxiliary files
/// that would otherwise still describe the old store: the write times ([KeyTimes]) and, for a
/// standalone store, the deletion times ([DeletedRanges]).
public final class OfflineRestore {
  private OfflineRestore() {}

  /// See [OfflineGroup#restore(Path, List, List, RestoreOptions)].
  public static void run(
      Path backup, List<Path> dataDirectories, List<NodeId> voters, RestoreOptions options)
      throws IOException, InterruptedException {
    OfflineGroup.restore(backup, dataDirectories, voters, options);
    boolean standalone = voters.isEmpty() && options.members().isEmpty();
    // Otherwise the next start would prefer the restored standalone store, although it is empty.
    boolean sharedKeys = standalone && BackupContents.read(backup).hasOnlySharedKeys();
    for (Path directory : dataDirectories) {
      KeyTimes.forget(directory);
      if (standalone) {
        // A backup does not record deletions, so any key that it lacks may have been deleted.
        DeletedRanges.restored(directory, backup);
      }
      if (sharedKeys) {
        StoreChoice.record(directory, true);
      }
    }
  }
}
