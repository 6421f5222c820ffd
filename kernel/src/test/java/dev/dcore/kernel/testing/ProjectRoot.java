package dev.dcore.kernel.testing;

import java.nio.file.Files;
import java.nio.file.Path;

/// Locates the project's root directory, for tests that read the sources.
public final class ProjectRoot {
  private ProjectRoot() {}

  /// Searches upwards, because tests run either in their module's directory or in the root.
  public static Path find() {
    Path directory = Path.of("").toAbsolutePath();
    while (directory != null && !Files.isDirectory(directory.resolve("kernel/src/main/java"))) {
      directory = directory.getParent();
    }
    if (directory == null) {
      throw new AssertionError("this reads the project's sources: run it in the project");
    }
    return directory;
  }
}
