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

  /// See [OfflineGroup#restore(Path, List, List, RestoreOptions)].
  public static void run(
      Path backup, List<Path> dataDirectories, List<NodeId> voters, RestoreOptions options)
      throws IOException, InterruptedException {
    OfflineGroup.restore(backup, dataDirectories, voters, options);
    boolean standalone = voters.isEmpty() && options.members().isEmpty();
    BackupContents contents = standalone ? BackupContents.read(backup) : null;
    for (Path directory : dataDirectories) {
      KeyTimes.forget(directory);
      if (standalone) {
        // A backup does not record deletions, so any key that it lacks may have been deleted.
        DeletedRanges.restored(directory, backup);
      }
      // Otherwise the next start could prefer the kind of keys that the backup does not have.
      if (contents != null
          && (contents.hasOnlySharedKeys() || contents.store().whole().keys() > 0)) {
        StoreChoice.record(directory, contents.hasOnlySharedKeys());
      }
    }
  }
}
