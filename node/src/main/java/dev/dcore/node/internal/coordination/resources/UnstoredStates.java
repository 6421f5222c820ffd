package dev.dcore.node.internal.coordination.resources;

import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.internal.base.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves a resource's final state on the local disk if it could not be written to the store at
/// shutdown. Each state is a one-line file in the directory `resource-states`, named by a hash of
/// the resource's name:
///
/// ```text
/// 1 CREATED REPLACED STATE CRC
///
/// 1          the version of this format
/// CREATED    the revision at which the resource was created
/// REPLACED   the revision of the stored state that this one replaces, or 0
/// STATE      in Base64
/// CRC        CRC32C of the text before it
/// ```
///
/// A file is valid only while both revisions match the store's, so it never replaces a state that
/// another owner has stored since.
final class UnstoredStates {
  private static final Logger LOG = LoggerFactory.getLogger(UnstoredStates.class);

  private static final String VERSION = "1";

  private final Path dataDirectory;
  private final Path directory;

  UnstoredStates(Path dataDirectory) {
    this.dataDirectory = dataDirectory;
    this.directory = dataDirectory.resolve("resource-states");
  }

  /// Writes a resource's state to disk, and returns once it is durable.
  void keep(String name, long createdRevision, long storedRevision, byte[] state)
      throws IOException {
    String text =
        header(createdRevision, storedRevision) + Base64.getEncoder().encodeToString(state) + " ";
    PrivateFiles.createDirectories(directory);
    PrivateFiles.replace(file(name), text + checksum(text));
    FileDisk.syncDirectory(directory);
    FileDisk.syncDirectory(dataDirectory);
  }

  /// Reads a resource's state from the local disk, and deletes the file if it is outdated.
  ///
  /// @param storedRevision the current revision of the resource's state in the store
  /// @return the local state, or null if it is missing or outdated
  /// @throws IOException if the file is unreadable or damaged
  byte @Nullable [] find(String name, long createdRevision, long storedRevision)
      throws IOException {
    Path file = file(name);
    if (!Files.exists(file)) {
      return null;
    }
    String line = Files.readString(file, StandardCharsets.ISO_8859_1);
    String text = line.substring(0, line.lastIndexOf(' ') + 1);
    if (!text.startsWith(VERSION + " ") || !line.equals(text + checksum(text))) {
      throw new IOException(
          file + " is damaged or from a later release; delete it to start from the stored state");
    }
    String header = header(createdRevision, storedRevision);
    if (!text.startsWith(header)) {
      LOG.info("Discarding the state of {} in {}, because the store has a newer one", name, file);
      forget(name);
      return null;
    }
    return Base64.getDecoder().decode(text.substring(header.length()).strip());
  }

  /// Deletes an outdated state. A failure is harmless, because [#find] would ignore the file.
  void forget(String name) {
    try {
      Files.deleteIfExists(file(name));
    } catch (IOException e) {
      LOG.debug("Cannot delete the outdated state file of {}", name, e);
    }
  }

  private Path file(String name) {
    return directory.resolve(UUID.nameUUIDFromBytes(Bytes.utf8(name)).toString());
  }

  private static String header(long createdRevision, long storedRevision) {
    return VERSION + " " + createdRevision + " " + storedRevision + " ";
  }

  private static long checksum(String text) {
    CRC32C crc = new CRC32C();
    crc.update(Bytes.utf8(text));
    return crc.getValue();
  }
}
