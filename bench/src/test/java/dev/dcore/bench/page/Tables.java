package dev.dcore.bench.page;

import dev.dcore.bench.figures.Ratio;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Renders saved benchmark results as Markdown tables for [BenchmarkPages]. It uses these terms:
///
/// - A *load* is a workload, which a [Measurement] describes.
/// - A *figure* is a measured value, which is looked up by name in [Results].
/// - A *peer* is a system that distributed-core is compared with.
/// - A *part* is one benchmark of the suite.
record Tables(Results results) {
  private static final String MISSING = "not measured";

  private static final String PRODUCT = "distributed-core";

  /// The name of distributed-core in the results.
  private static final String OURS = "ours";

  /// Renders the throughput, latency and cost per operation of each system under each load.
  String rates(List<Measurement> measurements) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of("Load", "System", "Ops/s", "Our rate ÷ theirs", "p99, ms", "CPU, µs", "Wake-ups"));
    for (Measurement each : measurements) {
      rows.add(rateRow(each, OURS));
      each.peers().forEach(peer -> rows.add(rateRow(each, peer)));
    }
    return table(rows);
  }

  private List<String> rateRow(Measurement workload, String system) {
    boolean ours = system.equals(OURS);
    return List.of(
        ours ? "**" + workload.label() + "**" : "",
        title(system),
        brief(workload.figure(system)),
        ours ? "" : ratio(workload, system),
        brief(workload.aspect("p99").figure(system)),
        brief(workload.aspect("CPU time").figure(system)),
        brief(workload.aspect("wake-ups").figure(system)));
  }

  /// Renders each system's throughput in its first 30 seconds, compared with that after warm-up.
  String firstSeconds(Measurement workload) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("System", "Ops/s", "Share of its warm rate"));
    for (String system : Stream.concat(Stream.of(OURS), workload.peers().stream()).toList()) {
      rows.add(
          List.of(
              title(system),
              brief(workload.aspect("first 30 s").figure(system)),
              results.ratio(workload.aspect("first 30 s ÷ warm").figure(system)).orElse(MISSING)));
    }
    return table(rows);
  }

  /// Renders our result next to each peer's, with one row per measurement and peer.
  String comparisons(List<Measurement> measurements, Function<Value, String> format) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("Measurement", PRODUCT, "Peer", "Peer's result", "Ours ÷ theirs"));
    for (Measurement each : measurements) {
      for (String peer : each.peers()) {
        rows.add(
            List.of(
                each.label() + " (" + each.unit() + ")",
                value(each, OURS).map(format).orElse(MISSING),
                peer,
                value(each, peer).map(format).orElse(MISSING),
                ratio(each, peer)));
      }
    }
    return table(rows);
  }

  private Optional<Value> value(Measurement measurement, String system) {
    return results
        .value(measurement.figure(system))
        .map(value -> measurement.showsLowest() ? value.lowest() : value);
  }

  /// Renders the table of features, whose rows and columns are named in the results. A cell is
  /// empty if the interface lacks the feature.
  String features() {
    List<String> columns = results.distinct("column");
    if (columns.isEmpty()) {
      return "The saved results do not include this table.\n";
    }
    List<String> figures = results.distinct("figure");
    List<List<String>> rows = new ArrayList<>();
    rows.add(Stream.concat(Stream.of("Feature", "Needs"), columns.stream()).toList());
    for (String feature : results.distinct("row")) {
      List<String> cells = new ArrayList<>(List.of(feature, results.needs(feature)));
      for (String column : columns) {
        String figure = feature + ": " + column;
        cells.add(
            results
                .value(figure)
                .map(Value::rough)
                .orElse(figures.contains(figure) ? MISSING : ""));
      }
      rows.add(cells);
    }
    return table(rows);
  }

  String simulator() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("`./dcore sim …`", "Speed", "Unit"));
    for (Measurement each : Contents.SIMULATOR) {
      String speed = results.value(each.load()).map(Value::withRange).orElse(MISSING);
      rows.add(List.of(each.label(), speed, each.unit()));
    }
    return table(rows);
  }

  private static String title(String system) {
    return system.equals(OURS) ? PRODUCT : system;
  }

  private String brief(String figure) {
    return results.value(figure).map(Value::brief).orElse(MISSING);
  }

  /// Formats our result divided by the peer's. Uses the [Ratio] that the benchmark computed from
  /// paired runs if there is one, and otherwise divides the medians.
  private String ratio(Measurement measurement, String peer) {
    Optional<Value> ours = value(measurement, OURS);
    Optional<Value> theirs = value(measurement, peer);
    return results
        .ratio(Ratio.name(peer, measurement.load()))
        .or(() -> ours.flatMap(ourValue -> theirs.map(ourValue::dividedBy)))
        .orElse("-");
  }

  /// Renders how each benchmark was run: the number of repetitions ("starts"), the commit, the date
  /// and the machine. Benchmarks for which all four are equal share a row.
  String runs() {
    Map<List<String>, List<String>> partsByRun = new LinkedHashMap<>();
    for (String part : results.parts().keySet()) {
      // Drop the load average from the description, because it differs from run to run.
      String machine = results.metadata(part, "machine").replaceFirst(", load .* begins", "");
      List<String> run =
          List.of(
              String.valueOf(results.starts(part)),
              "`" + results.metadata(part, "commit") + "`",
              results.metadata(part, "date"),
              machine + ", " + results.metadata(part, "hardware"));
      partsByRun.computeIfAbsent(run, _ -> new ArrayList<>()).add("`" + part + "`");
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("Parts", "Starts", "Commit", "Date", "Machine"));
    partsByRun.forEach(
        (run, parts) ->
            rows.add(Stream.concat(Stream.of(String.join(", ", parts)), run.stream()).toList()));
    StringBuilder text = new StringBuilder(table(rows));
    if (!results.errors().isEmpty()) {
      text.append(
              "\nBecause of these errors, some figures are missing or have fewer repetitions:\n\n")
          .append(list(results.errors()));
    }
    return text.toString();
  }

  String peers() {
    return list(results.peers());
  }

  private static String list(List<String> items) {
    StringBuilder text = new StringBuilder();
    items.forEach(item -> text.append("- ").append(item.replace('\n', ' ')).append('\n'));
    return text.toString();
  }

  /// Renders a Markdown table. The first row is the header.
  private static String table(List<List<String>> rows) {
    List<List<String>> lines = new ArrayList<>(rows);
    lines.add(1, Collections.nCopies(rows.getFirst().size(), "---"));
    StringBuilder text = new StringBuilder();
    lines.forEach(cells -> text.append("| ").append(String.join(" | ", cells)).append(" |\n"));
    return text.toString();
  }
}
