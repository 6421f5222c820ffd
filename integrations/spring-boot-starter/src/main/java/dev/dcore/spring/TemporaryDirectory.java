package dev.dcore.spring;

import dev.dcore.node.internal.assembly.options.Misconfigured;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;

/// The data directory of a test's member. It is created on first use, and deleted by [#close]. Stop
/// the member before calling that method.
final class TemporaryDirectory implements AutoCloseable {
  private @Nullable Path path;

  synchronized Path path() {
    if (path == null) {
      try {
        path = Files.createTempDirectory("dcore-");
      } catch (IOException e) {
        throw new Misconfigured(
            "A temporary directory cannot be created (" + e + ")", "set dcore.data-directory", e);
      }
    }
    return path;
  }

  @Override
  public synchronized void close() throws IOException {
    if (path != null) {
      FileSystemUtils.deleteRecursively(path);
      path = null;
    }
  }
}
