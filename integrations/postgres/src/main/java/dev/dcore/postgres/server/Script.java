package dev.dcore.postgres.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Input for `psql`.
///
/// @param file where the text comes from, if from a file
public record Script(@Nullable Path file, String text) {
  /// @throws IllegalArgumentException if the file cannot be read
  public static Script read(String path) {
    Path file = Path.of(path).toAbsolutePath();
    try {
      return new Script(file, new String(Files.readAllBytes(file), UTF_8));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the script " + file + " is not a readable file: check its path", e);
    }
  }
}
