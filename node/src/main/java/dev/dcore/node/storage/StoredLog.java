package dev.dcore.node.storage;

import dev.dcore.io.persistence.LogInspector;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.persistence.log.Inspection;
import dev.dcore.kernel.persistence.log.LogConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The write-ahead log in a directory.
///
/// @param directory the directory that holds the log's segments
/// @deprecated Use [LogInspector]. A node keeps its log in [LogConfig#directory].
@Internal
@Deprecated(since = "0.2")
public record StoredLog(Path directory) {
  private static final String LOG_SUBDIRECTORY = LogConfig.DEFAULT.directory();

  /// Locates a log.
  ///
  /// @param path a log directory, or a node's data directory that contains a log
  public static StoredLog in(Path path) {
    Path subdirectory = path.resolve(LOG_SUBDIRECTORY);
    return new StoredLog(Files.isDirectory(subdirectory) ? subdirectory : path);
  }

  /// Reads and verifies the whole log, without modifying it.
  ///
  /// @throws IOException if the log is in use
  public Inspection inspect() throws IOException, InterruptedException {
    return LogInspector.inspect(directory);
  }
}
