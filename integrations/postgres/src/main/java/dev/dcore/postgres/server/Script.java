package dev.dcore.postgres.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An SQL script that `psql` runs to set up a database.
///
/// @param file the file that holds the script, or null if the script was given as a string
public record Script(@Nullable Path file, String text) {
  private static final Pattern DUMP =
      Pattern.compile("\\uFEFF?--\\R-- PostgreSQL database (cluster )?dump");

  /// Checks that the script is text.
  ///
  /// @throws IllegalArgumentException if the text contains a NUL character. `psql` would silently
  ///   skip the rest of that line
  public Script {
    if (text.indexOf(0) >= 0) {
      throw new IllegalArgumentException(
          (file == null ? "a script" : "the script " + file)
              + " has binary data: use plain SQL in UTF-8, such as an uncompressed dump or the output of pg_restore --file");
    }
  }

  /// Reads a script from a file.
  ///
  /// @throws IllegalArgumentException if the file cannot be read
  public static Script read(String path) {
    Path file = Path.of(path).toAbsolutePath();
    try {
      // `psql` decodes the file itself, in the encoding that a dump declares.
      return new Script(file, new String(Files.readAllBytes(file), UTF_8));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the script " + file + " is not a readable file: check its path", e);
    }
  }

  /// Returns the error to report when this script fails. If the script is a dump, adds advice on
  /// `pg_dump` options, since the user will want to regenerate the dump instead of editing it.
  IOException explain(IOException error) {
    return DUMP.matcher(text).lookingAt()
        ? new IOException(
            error.getMessage()
                + "; make the dump with pg_dump --no-owner --no-acl, without --clean, and test with a PostgreSQL release that is at least as new as pg_dump",
            error)
        : error;
  }
}
