package dev.dcore.node.store;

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
    for (Path directory : dataDirectories) {
      KeyTimes.forget(directory);
      // Without voters or members, the store is standalone. A backup does not record deletions, so
      // note that any key missing from it may have been deleted.
      if (voters.isEmpty() && options.members().isEmpty()) {
        DeletedRanges.restored(directory, backup);
      }
    }
  }
}
