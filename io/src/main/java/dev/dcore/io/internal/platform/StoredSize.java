package dev.dcore.io.internal.platform;

import dev.dcore.kernel.internal.storage.checkpoint.Checkpoints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/// Estimates how much memory a node's stored state will need, without loading it.
public final class StoredSize {
  private StoredSize() {}

  /// Returns the size of the newest checkpoint in a directory of checkpoints, or 0 if none can be
  /// read.
  public static long ofCheckpointIn(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      Optional<Path> newest =
          files
              .filter(each -> each.toString().endsWith(".manifest"))
              .max(Comparator.naturalOrder());
      return newest.isEmpty() ? 0 : Checkpoints.stateBytes(Files.readAllBytes(newest.get()));
    } catch (IOException | UncheckedIOException _) {
      return 0; // No checkpoint exists, or the node will report the error when it starts.
    }
  }
}
