package dev.dcore.io.internal.backup;

import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.replica.restore.Era;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.access.AccessMachine;
import dev.dcore.kernel.internal.store.access.AccessMachine.Stored;
import dev.dcore.kernel.internal.store.access.AccountMerge;
import dev.dcore.kernel.internal.store.access.Accounts;
import dev.dcore.kernel.internal.store.mvcc.SystemRecords;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.UnknownQuery;
import dev.dcore.kernel.transport.RecordCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Preserves the accounts of etcd's API (users, roles and permissions) across a restore, so that
/// restoring an old backup does not undo later changes to them. The accounts cannot be merged
/// directly into the restored state, because all replicas must start from identical state. Instead
/// they are saved in the following file until the node has written them to the restored store:
///
/// ```text
/// restore.access   this record in Base64, a space, and its CRC-32C in decimal digits
/// ```
///
/// @param known the latest accounts that were known before the restore
/// @param position a log position that separates the old state from the new. The replaced state is
///   at or below it, and the restored store is above it
/// @param rank the priority of `wanted`. Each data directory may propose different accounts, and
///   the highest rank wins. The accounts in the backup compete too, with their version as their
///   rank
/// @param wanted the accounts that this directory proposes for the restored store
public record KeptAccounts(Source known, long position, long rank, Accounts wanted) {
  private static final String FILE = "restore.access";

  private static final RecordCodec<KeptAccounts> CODEC =
      RecordCodec.<KeptAccounts>of("kept accounts")
          .record(1, Source.CODEC, KeptAccounts::known)
          .number(2, KeptAccounts::position)
          .number(3, KeptAccounts::rank)
          .record(4, Accounts.CODEC, KeptAccounts::wanted)
          .build(
              in ->
                  new KeptAccounts(
                      in.record(1, Source.CODEC),
                      in.number(2),
                      in.number(3),
                      in.record(4, Accounts.CODEC)));

  /// The accounts found in a replica or a backup.
  ///
  /// @param lineage an id of the store that stays the same across restores. Two versions can be
  ///   compared only if their lineages are equal
  /// @param version the log position of the last change to the accounts, or 0 if they were never
  ///   changed
  public record Source(long lineage, long version, Accounts accounts) {
    public static final Source NONE = new Source(0, 0, Accounts.NONE);

    private static final RecordCodec<Source> CODEC =
        RecordCodec.<Source>of("source")
            .fixed(1, Source::lineage)
            .number(2, Source::version)
            .record(3, Accounts.CODEC, Source::accounts)
            .build(in -> new Source(in.number(1), in.number(2), in.record(3, Accounts.CODEC)));

    /// Reads the accounts from a snapshot of the store.
    ///
    /// @param state a snapshot that was prepared for a backup. Such a snapshot includes the store's
    ///   lineage
    public static Source of(StateView state) {
      byte[] lineage = SystemRecords.get(state, Era.LINEAGE);
      byte[] query = NamedMachines.request(AccessMachine.NAME, AccessMachine.readAccounts());
      try {
        Stored stored =
            Stored.decode(
                GroupConfig.of(List.of()).machine().query(query, new StateHistory(state)));
        return new Source(
            lineage == null ? 0 : Bytes.getLong(lineage, 0), stored.version(), stored.accounts());
      } catch (UnknownQuery | MalformedFrame e) {
        throw new IllegalStateException("the built-in query for the accounts failed", e);
      }
    }

    /// Reads a verified backup one chunk at a time. The lineage, version and accounts may be in
    /// different chunks.
    public static Source of(Path backup) throws IOException {
      List<Source> parts = new ArrayList<>();
      BackupFormat.reread(
          backup,
          BackupFormat.Section.STORE,
          (_, part) -> {
            MemoryBytes bytes = new MemoryBytes();
            bytes.write(part);
            parts.add(of(new StateStore(bytes).latest()));
          });
      return parts.stream().reduce(NONE, Source::mergeChunk);
    }

    private Source mergeChunk(Source part) {
      return new Source(
          lineage == 0 ? part.lineage : lineage,
          Math.max(version, part.version),
          part.accounts.revision() > accounts.revision() ? part.accounts : accounts);
    }
  }

  /// Returns the latest accounts in a data directory. Normally these are the accounts in the
  /// directory's replica. If an earlier restore saved accounts that have not reached the replica
  /// yet, the saved accounts are returned instead.
  public static Source latest(Path directory, Source replica) throws IOException {
    return read(directory)
        .filter(kept -> kept.known.version > 0 && replica.version <= kept.position)
        .map(KeptAccounts::known)
        .filter(known -> known.lineage != replica.lineage || known.version > replica.version)
        .orElse(replica);
  }

  /// Creates a record that preserves the given accounts unchanged. They must come from the same
  /// store as the backup.
  public static KeptAccounts of(Source known, long position) {
    return new KeptAccounts(known, position, known.version, known.accounts);
  }

  /// Reconciles a directory's accounts with the backup's. If both come from the same store, the
  /// newer accounts win. Otherwise they are merged, and the directory's accounts take precedence.
  /// If the merged accounts exceed the size limit, only the directory's are kept.
  public static KeptAccounts of(Source known, Source backup, long position) {
    if (known.version == 0) {
      return of(known, position);
    }
    if (known.lineage == backup.lineage) {
      return of(known.version > backup.version ? known : backup, position);
    }
    Accounts mergedAccounts = AccountMerge.withForeign(known.accounts, backup.accounts);
    boolean fits =
        AccessMachine.replace(position, mergedAccounts).length <= AccessMachine.ACCOUNTS_BYTES_MAX;
    return new KeptAccounts(
        known, position, backup.version + known.version, fits ? mergedAccounts : known.accounts);
  }

  /// Reads the saved accounts in a data directory, if there are any.
  ///
  /// @throws IOException if the file is unreadable or damaged
  public static Optional<KeptAccounts> read(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    String text = new String(Files.readAllBytes(file), StandardCharsets.US_ASCII);
    try {
      byte[] bytes = Base64.getDecoder().decode(text.split(" ", -1)[0]);
      if (!text.equals(text(bytes))) {
        throw new MalformedFrame("its checksum is wrong");
      }
      return Optional.of(CODEC.decode(bytes));
    } catch (IllegalArgumentException | MalformedFrame e) {
      throw new IOException(
          file + " is damaged: delete it, and redo any changes to etcd's users since the backup",
          e);
    }
  }

  public void write(Path directory) throws IOException {
    PrivateFiles.replace(directory.resolve(FILE), text(CODEC.encode(this)));
  }

  public static void delete(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(FILE));
    FileDisk.syncDirectory(directory);
  }

  private static String text(byte[] bytes) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes);
    return Base64.getEncoder().encodeToString(bytes) + " " + checksum.getValue() + "\n";
  }
}
