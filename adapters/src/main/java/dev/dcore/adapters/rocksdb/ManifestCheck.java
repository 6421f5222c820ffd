package dev.dcore.adapters.rocksdb;

import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.disk.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Detects corruption of RocksDB's manifest (its list of SST files) before the database is opened.
/// RocksDB itself mistakes a truncated manifest, and some kinds of corruption, for a torn write. It
/// then silently opens an earlier state and deletes the newer files.
///
/// After each flush, the file `FLUSHED` records how much of the manifest is durable:
///
/// ```text
/// MANIFEST-000005 1234 3735928559       name, durable length, CRC32C of the durable bytes
/// ```
///
/// The record is ignored if it does not name the current manifest. That happens if RocksDB has
/// since started a new manifest, or if a program that keeps no record has opened the database.
final class ManifestCheck {
  private static final String FILE = "FLUSHED";
  private static final Pattern RECORD = Pattern.compile("(MANIFEST-\\d+) (\\d{1,9}) (\\d{1,10})");

  private ManifestCheck() {}

  /// Syncs and records the current manifest. RocksDB may append to it concurrently.
  static void record(Path directory) throws IOException {
    String name = currentManifestName(directory);
    byte[] manifest;
    // Open the file for writing, because Windows cannot sync a read-only channel.
    try (FileChannel file = FileChannel.open(directory.resolve(name), StandardOpenOption.WRITE)) {
      manifest = Files.readAllBytes(directory.resolve(name));
      file.force(true);
    } catch (NoSuchFileException e) {
      if (name.equals(currentManifestName(directory))) {
        throw e;
      }
      // RocksDB has just replaced the manifest, so record the new one instead.
      record(directory);
      return;
    }
    PrivateFiles.replace(
        directory.resolve(FILE),
        name + " " + manifest.length + " " + checksum(manifest, manifest.length));
    FileDisk.syncDirectory(directory);
  }

  /// Checks the manifest against the record in `FLUSHED`. A missing file is left for RocksDB to
  /// report.
  ///
  /// @return the manifest's path if it is corrupt, and otherwise null
  static @Nullable Path findCorruptManifest(Path directory) throws IOException {
    try {
      Matcher recorded = RECORD.matcher(text(directory.resolve(FILE)));
      if (!recorded.matches() || !recorded.group(1).equals(currentManifestName(directory))) {
        return null;
      }
      Path file = directory.resolve(recorded.group(1));
      byte[] manifest = Files.readAllBytes(file);
      int length = Integer.parseInt(recorded.group(2));
      boolean intact =
          manifest.length >= length
              && checksum(manifest, length) == Long.parseLong(recorded.group(3));
      return intact ? null : file;
    } catch (NoSuchFileException _) {
      return null;
    }
  }

  private static String currentManifestName(Path directory) throws IOException {
    return text(directory.resolve("CURRENT"));
  }

  private static String text(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1).strip();
  }

  private static long checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return crc.getValue();
  }
}
