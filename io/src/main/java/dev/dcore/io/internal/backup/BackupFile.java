package dev.dcore.io.internal.backup;

import dev.dcore.kernel.persistence.state.ByteWrites;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/// Reads a store's state from a backup. A backup is a single portable file that is not tied to any
/// node. All of its contents are covered by checksums.
public final class BackupFile {
  private BackupFile() {}

  /// The summary of a backup.
  ///
  /// @param position the position in the store's log at which the state was captured
  /// @param keys the number of keys
  public record Summary(long position, long keys) {}

  /// Reads a backup of any format version and verifies every byte.
  ///
  /// @param chunks called for each chunk of the state, in order, with the writes that restore that
  ///   chunk
  /// @throws IOException if the file is not a complete, intact backup
  public static Summary read(Path file, Consumer<ByteWrites> chunks) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      BackupFormat.Header header =
          BackupFormat.read(
              in,
              (section, chunk) -> {
                if (section == BackupFormat.Section.STORE) {
                  chunks.accept(chunk);
                }
              });
      return new Summary(header.position(), header.keys());
    }
  }
}
