package dev.dcore.io.internal.backup;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.internal.replica.bootstrap.Founding;
import dev.dcore.kernel.internal.replica.restore.StagedRestore;
import dev.dcore.kernel.internal.storage.SlotPair;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads and writes the files that a restore from a backup leaves in a data directory. The *record*
/// is a [StagedRestore], which describes the restore to the node at its next start. Callers must
/// hold the directory's lock to change these files.
///
/// ```text
/// restore.0, restore.1   two copies of the record (see SlotPair), kept until the next restore
/// restore.unfinished     a marker that exists while a restore is replacing the store
/// ```
public final class RestoreFiles {
  private static final List<String> RECORD = List.of("restore.0", "restore.1");
  private static final String UNFINISHED = "restore.unfinished";

  /// The files in which the node recorded the bootstrap of the old store. A restore deletes them.
  private static final List<String> BOOTSTRAP_FILES =
      List.of(Founding.FILE, Founding.FILE.replace(".0", ".1"));

  private RestoreFiles() {}

  /// Returns the directory's record; empty if it has none, or if both copies are damaged.
  public static Optional<StagedRestore> read(Path directory) throws IOException {
    List<byte[]> copies = new ArrayList<>();
    for (Path file : existingCopies(directory)) {
      copies.add(Files.readAllBytes(file));
    }
    byte[] value = SlotPair.newest(copies);
    try {
      return value == null ? Optional.empty() : Optional.of(StagedRestore.CODEC.decode(value));
    } catch (MalformedFrame _) {
      return Optional.empty();
    }
  }

  /// Reads the directory's record, if any, and checks that a node can safely start there.
  ///
  /// @param replicaOpened whether the replica in this directory has been opened before. If so, it
  ///   no longer needs the record
  /// @throws IOException if the restore was interrupted, or its record is needed but damaged
  public static Optional<StagedRestore> forStart(Path directory, boolean replicaOpened)
      throws IOException {
    if (isUnfinished(directory)) {
      throw new IOException(
          "a restore into " + directory + " was interrupted: run `dcore restore` again");
    }
    Optional<StagedRestore> staged = read(directory);
    if (staged.isEmpty() && !replicaOpened && !existingCopies(directory).isEmpty()) {
      throw new IOException(
          "the record of the restore in " + directory + " is damaged: run `dcore restore` again");
    }
    return staged;
  }

  public static boolean isUnfinished(Path directory) {
    return Files.exists(directory.resolve(UNFINISHED));
  }

  private static List<Path> existingCopies(Path directory) {
    return RECORD.stream().map(directory::resolve).filter(Files::exists).toList();
  }

  /// Writes the record, and prevents nodes from starting in the directory until [#finish] is
  /// called. Call it before replacing the old store. If the restore is then interrupted, a retry
  /// can still learn the old store's log position from the record.
  public static void begin(Path directory, StagedRestore staged) throws IOException {
    PrivateFiles.replace(directory.resolve(UNFINISHED), "");
    byte[] copy = SlotPair.first(StagedRestore.CODEC.encode(staged));
    for (String name : RECORD) {
      try (FileChannel file =
          PrivateFiles.open(directory.resolve(name), CREATE, WRITE, TRUNCATE_EXISTING)) {
        Channels.newOutputStream(file).write(copy);
        file.force(true);
      }
      FileDisk.syncDirectory(directory);
    }
    delete(directory, BOOTSTRAP_FILES);
  }

  /// Allows nodes to start in the directory again.
  ///
  /// @param replicated false for a standalone store, which keeps no record
  public static void finish(Path directory, boolean replicated) throws IOException {
    if (!replicated) {
      delete(directory, RECORD);
    }
    delete(directory, List.of(UNFINISHED));
  }

  private static void delete(Path directory, List<String> names) throws IOException {
    for (String name : names) {
      Files.deleteIfExists(directory.resolve(name));
    }
    FileDisk.syncDirectory(directory);
  }
}
