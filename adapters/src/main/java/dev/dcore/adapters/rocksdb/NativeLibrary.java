package dev.dcore.adapters.rocksdb;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.util.Environment;

/// Loads RocksDB's native library, which RocksDB unpacks from a JAR into a file. This module
/// depends on the JAR for Linux with glibc. On other systems, the user adds the matching JAR to the
/// class path.
final class NativeLibrary {
  /// The RocksDB version that this module depends on. The native library must match it.
  static final String VERSION = "10.10.1.1";

  private static final String TEMP_DIRECTORY_PREFIX = "dcore-rocksdb-";

  /// The age at which another process's temporary copy of the library may be deleted. It is far
  /// longer than a process takes between unpacking the library and loading it.
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

  private static boolean loaded;

  private NativeLibrary() {}

  /// Loads the library, unless it is already loaded.
  ///
  /// @param directory the database directory, into which the library is temporarily unpacked
  static synchronized void load(Path directory) throws IOException {
    if (loaded) {
      return;
    }
    String file = "";
    try {
      file = Environment.getJniLibraryFileName("rocksdb");
      if (Environment.isWindows()) {
        NativeLibraryLoader.getInstance().loadLibrary(temporaryDirectory().toString());
      } else {
        NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        // The library is loaded, so delete its file now. Otherwise a killed process would leave the
        // file behind.
        Files.deleteIfExists(directory.resolve(file));
      }
      loaded = true;
    } catch (LinkageError | RuntimeException e) {
      throw new IOException(loadErrorMessage(file, e), e);
    }
  }

  /// Returns the error message for a library that failed to load.
  ///
  /// @param file the name of this system's library
  static String loadErrorMessage(String file, Throwable cause) {
    String classifier =
        switch (file) {
          case String name when name.contains("-osx") -> "osx";
          case String name when name.contains("-win64") -> "win64";
          case String name when name.contains("-musl") -> "linux64-musl";
          default -> null;
        };
    if (classifier != null
        && NativeLibraryLoader.class.getClassLoader().getResource(file) == null) {
      return ("RocksDB's native library for this system is missing: add"
              + " org.rocksdb:rocksdbjni:%s with the classifier %s to your dependencies, or put"
              + " that JAR into dcore's lib directory")
          .formatted(VERSION, classifier);
    }
    return "RocksDB does not run here: it needs a 64-bit Linux, macOS or Windows, and a file system"
        + " that is not mounted with noexec: "
        + cause.getMessage();
  }

  /// Creates the directory into which the library is unpacked on Windows, and deletes the copies
  /// left by processes that have ended. The database directory is unsuitable, because Windows can
  /// neither delete a loaded library nor rename its directory.
  private static Path temporaryDirectory() throws IOException {
    Path newDirectory = Files.createTempDirectory(TEMP_DIRECTORY_PREFIX);
    Instant cutoff = Instant.now().minus(ABANDONED_AFTER);
    try (DirectoryStream<Path> copies =
        Files.newDirectoryStream(newDirectory.getParent(), TEMP_DIRECTORY_PREFIX + "*")) {
      for (Path copy : copies) {
        if (copy.toFile().lastModified() < cutoff.toEpochMilli()) {
          // Both deletions fail while a process has the library loaded.
          boolean _ = copy.resolve(Environment.getJniLibraryFileName("rocksdb")).toFile().delete();
          boolean _ = copy.toFile().delete();
        }
      }
    }
    return newDirectory;
  }
}
