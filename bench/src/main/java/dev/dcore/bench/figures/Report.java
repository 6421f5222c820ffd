package dev.dcore.bench.figures;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.testbed.process.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The file of saved results. It is rewritten after each part of the suite, because a full run
/// takes a long time. Each part records the commit that it measured.
public final class Report {
  private final Path file;
  private final Map<String, Object> parts;

  private Report(Path file, Map<String, Object> parts) {
    this.file = file;
    this.parts = parts;
  }

  /// Opens the report in this directory, keeping the parts that earlier runs saved.
  public static Report in(Path directory) throws CommandFailed {
    Path file = directory.resolve("all-bench.json");
    try {
      Files.createDirectories(directory);
      Map<String, Object> parts = new LinkedHashMap<>();
      if (Files.exists(file)) {
        parts.putAll(JSON.std.mapFrom(Files.readString(file)));
      }
      return new Report(file, parts);
    } catch (IOException e) {
      throw new CommandFailed(file + " cannot be opened as a benchmark report: " + e, e);
    }
  }

  /// Replaces the results of one part, and rewrites the file.
  ///
  /// @param seconds how long the part took
  /// @param commit the commit that was checked out before the run
  /// @param machine the machine's description before the run
  public void put(String part, List<Row> rows, double seconds, String commit, String machine)
      throws CommandFailed {
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("command", "./dcore bench all --part " + part);
    result.put("commit", commit);
    result.put("date", LocalDate.now(ZoneOffset.UTC).toString());
    result.put("seconds", Math.round(seconds));
    result.put("machine", machine);
    result.put("hardware", Machine.hardware());
    result.put("rows", rows.stream().map(Row::fields).toList());
    parts.put(part, result);
    try {
      Files.writeString(file, Output.prettyJson(parts) + "\n");
    } catch (IOException e) {
      throw new CommandFailed(file + " cannot be written (" + e.getMessage() + ")", e);
    }
  }
}
