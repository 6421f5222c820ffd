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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Saves a benchmark's results as Markdown and JSON. A benchmark consists of parts that can be run
/// separately. The files are updated after each part, because a full run takes a long time. Each
/// part records the commit that it measured.
public final class Report {
  private static final Table ORIGINS = Table.of("command|commit|date|seconds|machine");

  private final Benchmark benchmark;
  private final Path directory;
  private final Map<String, Object> parts;

  private Report(Benchmark benchmark, Path directory, Map<String, Object> parts) {
    this.benchmark = benchmark;
    this.directory = directory;
    this.parts = parts;
  }

  /// Opens the report in this directory, keeping the parts that earlier runs saved.
  public static Report in(Path directory, Benchmark benchmark) throws CommandFailed {
    Path file = directory.resolve(benchmark.file() + ".json");
    try {
      Map<String, Object> parts = new LinkedHashMap<>();
      if (Files.exists(file)) {
        parts.putAll(JSON.std.mapFrom(Files.readString(file)));
      }
      return new Report(benchmark, directory, parts);
    } catch (IOException e) {
      throw new CommandFailed(file + " cannot be read as a benchmark report; delete it", e);
    }
  }

  /// Replaces the results of one part, and rewrites the files.
  ///
  /// @param seconds how long the part took
  /// @param commit the commit that was checked out before the run
  /// @param machine the machine's description before the run
  public void put(String part, List<Row> rows, double seconds, String commit, String machine)
      throws CommandFailed {
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("command", "./dcore bench " + benchmark.name() + " --part " + part);
    result.put("commit", commit);
    result.put("date", LocalDate.now(ZoneOffset.UTC).toString());
    result.put("seconds", Math.round(seconds));
    result.put("machine", machine);
    result.put("hardware", Machine.hardware());
    result.put("rows", rows.stream().map(Row::fields).toList());
    parts.put(part, result);
    String markdown = benchmark.head().isEmpty() ? "" : markdown();
    write(directory, benchmark.file(), markdown, Output.prettyJson(parts) + "\n");
  }

  /// Writes the JSON file, and the Markdown file unless its text is empty.
  public static void write(Path directory, String file, String markdown, String json)
      throws CommandFailed {
    try {
      Files.createDirectories(directory);
      Files.writeString(directory.resolve(file + ".json"), json);
      if (!markdown.isEmpty()) {
        Files.writeString(directory.resolve(file + ".md"), markdown);
      }
    } catch (IOException e) {
      throw new CommandFailed(
          "the report cannot be written to " + directory + " (" + e.getMessage() + ")", e);
    }
  }

  private String markdown() {
    List<Map<?, ?>> origins = new ArrayList<>();
    List<Map<?, ?>> rows = new ArrayList<>();
    for (Benchmark.Part part : benchmark.parts()) {
      if (parts.get(part.name()) instanceof Map<?, ?> result) {
        Map<Object, Object> origin = new LinkedHashMap<>(result);
        origin.computeIfPresent("command", (_, command) -> "`" + command + "`");
        origin.computeIfPresent("commit", (_, commit) -> "`" + commit + "`");
        origins.add(origin);
        if (result.get("rows") instanceof List<?> partRows) {
          partRows.forEach(row -> rows.add((Map<?, ?>) row));
        }
      }
    }
    return benchmark.head()
        + "\n"
        + benchmark.table().markdown(rows)
        + "\n## Notes\n\n"
        + benchmark.table().notes(rows)
        + "\n## Runs\n\n"
        + ORIGINS.markdown(origins);
  }
}
