package dev.dcore.postgres.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.base.TypedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Input for `psql`.
///
/// @param file where `psql` can read the text, or null if it needs a copy in UTF-8
public record Script(@Nullable Path file, String text) {
  /// @throws IllegalArgumentException if the file cannot be read
  public static Script read(String path) {
    Path file = Path.of(path).toAbsolutePath();
    try {
      byte[] bytes = Files.readAllBytes(file);
      return new Script(
          TypedText.charset(bytes).equals(UTF_8) ? file : null, TypedText.decode(bytes));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the script " + file + " is not a readable file: check its path", e);
    }
  }
}
