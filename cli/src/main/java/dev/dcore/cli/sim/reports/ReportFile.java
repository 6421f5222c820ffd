package dev.dcore.cli.sim.reports;

import dev.dcore.cli.command.CommandFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Writes the file that an option such as `--report` names.
public final class ReportFile {
  private ReportFile() {}

  /// Checks that a file's directory exists, so that a typo is reported before any long run.
  public static void requireDirectory(@Nullable Path report) throws CommandFailed {
    if (report != null && !Files.isDirectory(report.toAbsolutePath().resolveSibling(""))) {
      throw new CommandFailed("there is no directory for " + report);
    }
  }

  public static void write(Path file, String page) throws CommandFailed {
    try {
      Files.writeString(file, page);
    } catch (IOException e) {
      throw new CommandFailed("the page cannot be written to " + file + " (" + e + ")", e);
    }
  }
}
