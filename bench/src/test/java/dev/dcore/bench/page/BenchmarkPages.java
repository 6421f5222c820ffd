package dev.dcore.bench.page;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Generates the tables of `docs/reference/benchmarks.md` and of the README from `bench/results`.
/// Each table replaces the text between `<!-- NAME -->` and `<!-- /NAME -->`.
public final class BenchmarkPages {
  private BenchmarkPages() {}

  /// Regenerates the tables in both files.
  ///
  /// @param root the project's root directory
  public static void write(Path root) throws IOException {
    for (Map.Entry<Path, String> file : files(root).entrySet()) {
      Files.writeString(file.getKey(), file.getValue());
    }
  }

  /// Maps the path of each file to its content with regenerated tables.
  static Map<Path, String> files(Path root) throws IOException {
    Results results = Results.parse(Files.readString(root.resolve("bench/results/all-bench.json")));
    Tables tables = new Tables(results);
    Map<Path, String> files = new LinkedHashMap<>();
    Map<String, String> sections = new LinkedHashMap<>();
    sections.put("rates", tables.rates(Contents.RATES));
    sections.put("start", tables.firstSeconds(Contents.FIRST_WRITES));
    sections.put("features", tables.features());
    sections.put("failover", tables.comparisons(List.of(Contents.FAILOVER), Value::withRange));
    sections.put("overload", tables.comparisons(Contents.OVERLOAD, Value::withRange));
    sections.put("membership", tables.comparisons(Contents.MEMBERSHIP, Value::withRange));
    sections.put("simulator", tables.simulator());
    sections.put("runs", tables.runs());
    sections.put("peers", tables.peers());
    Path page = root.resolve("docs/reference/benchmarks.md");
    files.put(page, replaceSections(page, sections));
    Path readme = root.resolve("README.md");
    String headlines = tables.comparisons(Contents.HEADLINES, Value::brief);
    files.put(readme, replaceSections(readme, Map.of("figures", headlines)));
    return files;
  }

  /// Returns the file's text with its generated sections replaced.
  ///
  /// @param sections maps the name in each pair of markers to the text that belongs between them
  private static String replaceSections(Path file, Map<String, String> sections)
      throws IOException {
    String page = Files.readString(file);
    for (Map.Entry<String, String> section : sections.entrySet()) {
      String begin = "<!-- " + section.getKey() + " -->";
      String end = "<!-- /" + section.getKey() + " -->";
      int from = page.indexOf(begin);
      int to = page.indexOf(end);
      if (from < 0 || to < from) {
        throw new IOException(file + " must contain the markers " + begin + " and " + end);
      }
      page =
          page.substring(0, from) + begin + "\n\n" + section.getValue() + "\n" + page.substring(to);
    }
    return page;
  }
}
