package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.backup.KeptAccounts;
import dev.dcore.io.internal.backup.KeptAccounts.Source;
import dev.dcore.io.internal.backup.RestoreFiles;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.store.access.AccountMerge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Preserves access rights when stopped nodes are restored from a backup, and reports where the
/// rights differ from those in the backup. The rights consist of grants (tokens for the admin API),
/// revocations and etcd's accounts.
///
/// The rights in all data directories are merged, and the result is written to each directory. This
/// happens before the stores are replaced, and is safe to repeat after an interruption.
final class RestoredRights {
  private static final String ACCESS = "access/";

  private final List<Path> directories;
  private final Consumer<String> notes;
  private Secrets merged = Secrets.NONE;

  /// Prepares to merge the rights of the given directories.
  ///
  /// @param directories the nodes' data directories, which the caller must have locked
  /// @param notes a callback that receives messages for the operator
  RestoredRights(List<Path> directories, Consumer<String> notes) {
    this.directories = directories;
    this.notes = notes;
  }

  /// Merges the grants and revocations of the backup and of all directories, in memory.
  void mergeSecrets(Secrets backup) throws IOException {
    long nowMillis = Instant.now().toEpochMilli();
    Secrets before = Secrets.NONE;
    for (Path directory : directories) {
      Secrets local = SecretsFile.beforeRestore(directory).forBackup();
      before = before.merge(local);
      merged = merged.merge(local.restored(backup, IdentityDirectory.settle(directory), nowMillis));
    }
    note(
        "left out the backup's grants that were replaced or revoked here",
        supersededGrants(backup));
    note("the backup has a later grant or revocation for", supersededGrants(before));
  }

  /// Writes the merged rights to a directory. Call it only after all directories are marked as
  /// being restored. Otherwise a node could start with its old store and accept the backup's
  /// tokens.
  void saveSecrets(Path directory) throws IOException {
    SecretsFile.restore(directory, merged);
  }

  /// Returns the names of the holders whose grants the merge has replaced or removed.
  ///
  /// @param input the merge input whose grants are compared with the result
  private SortedSet<String> supersededGrants(Secrets input) {
    SortedSet<String> holders = new TreeSet<>(input.all(ACCESS).keySet());
    holders.removeIf(
        name ->
            name.contains("/")
                || Arrays.equals(input.get(ACCESS + name), merged.get(ACCESS + name)));
    return holders;
  }

  /// Saves etcd's accounts to a file in each directory. Call [#mergeSecrets] first.
  ///
  /// The file is written even without accounts if there are grants, because its presence also tells
  /// a starting node to report its grants to the restored store.
  ///
  /// @param position the highest log position in the backup and in the states that the backup
  ///   replaces
  void keepAccounts(Path backup, long position) throws IOException, InterruptedException {
    List<Source> localAccounts = new ArrayList<>();
    for (Path directory : directories) {
      localAccounts.add(KeptAccounts.latest(directory, readAccounts(directory)));
    }
    localAccounts.removeIf(each -> each.version() == 0);
    if (localAccounts.isEmpty() && merged.accessVersions().isEmpty()) {
      return;
    }
    Source backupAccounts = localAccounts.isEmpty() ? Source.NONE : Source.of(backup);
    KeptAccounts kept =
        localAccounts.stream()
            .map(each -> KeptAccounts.of(each, backupAccounts, position))
            .max(Comparator.comparingLong(KeptAccounts::rank))
            .orElse(KeptAccounts.of(Source.NONE, position));
    for (Path directory : directories) {
      kept.write(directory);
    }
    note(
        "kept the current etcd accounts instead of the backup's for",
        AccountMerge.differences(kept.wanted(), backupAccounts.accounts()));
    if (backupAccounts.accounts().enabled() && !kept.wanted().enabled()) {
      notes.accept(
          "etcd's authentication stays disabled, although the backup has it enabled: enable it before clients connect");
    }
  }

  /// Reads etcd's accounts from a directory's replica. Returns none if an earlier restore was
  /// interrupted: that restore has already saved the accounts, and may have partly overwritten the
  /// replica.
  private Source readAccounts(Path directory) throws IOException, InterruptedException {
    if (RestoreFiles.isUnfinished(directory)) {
      return Source.NONE;
    }
    return ClosedReplica.accounts(
        directory,
        reason ->
            notes.accept(
                "check etcd's users, if you have any: later changes in %s may be lost (%s)"
                    .formatted(directory, reason)));
  }

  private void note(String message, Collection<String> names) {
    if (!names.isEmpty()) {
      notes.accept(message + ": " + String.join(", ", names));
    }
  }
}
