package dev.dcore.cli.sim.measure;

import dev.dcore.cli.command.Output;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.experiment.Measurement;
import dev.dcore.sim.experiment.Measurement.Latency;
import dev.dcore.sim.experiment.Staleness;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Renders the result of `dcore sim measure` as tables, CSV and JSON. The result is a parameter
/// sweep, with one data point for each protocol and combination of parameters.
///
/// @param replay a function that returns the command to replay a failed run
record SweepReport(Sweep sweep, Function<Sweep.Failure, String> replay) {
  /// Matches the start of a spreadsheet formula, but not a signed number.
  private static final Pattern FORMULA = Pattern.compile("(?![+-][\\d.]+\\z)\\s*[=+@-]");

  String text() {
    List<String> parts = new ArrayList<>();
    details().forEach((title, rows) -> parts.add(title + "\n" + Output.table(rows)));
    if (!sweep.points().isEmpty()) {
      parts.addFirst(Output.table(overview()));
      parts.add(note() + "\n");
    }
    if (!sweep.failures().isEmpty()) {
      parts.add(failures());
    }
    return String.join("\n", parts);
  }

  /// Returns the detail tables that follow the overview, keyed by title.
  Map<String, List<List<String>>> details() {
    Map<String, List<List<String>>> tables = new LinkedHashMap<>();
    if (sweep.points().stream().anyMatch(it -> it.regions().size() > 1)) {
      tables.put("p50 / p99 in ms, by the clients' region", byRegion(SweepReport::percentiles));
      if (hasFailedOperations()) {
        tables.put(
            "failed %, by the clients' region",
            byRegion((point, region) -> point.failed(region, 100).brief()));
      }
    }
    tables.put(RoundTrips.TITLE, new RoundTrips(sweep).table());
    return tables;
  }

  String note() {
    List<Long> seeds = sweep.seeds();
    String statistics =
        seeds.size() == 1
            ? "Seed " + seeds.getFirst() + "."
            : "Means of seeds %d to %d; ± is the 95 %% confidence interval."
                .formatted(seeds.getFirst(), seeds.getLast());
    boolean saturated = sweep.points().stream().anyMatch(Point::isSaturated);
    return statistics
        + (sweep.points().stream().allMatch(Point::isLinearizable)
            ? " Every history behind these figures is linearizable."
            : "\nSome histories are not linearizable. A read is stale if its value had been replaced"
                + " before it began, and its age is the time since then.")
        + (saturated
            ? "\nA saturated system falls behind its load, so its latency keeps growing."
            : "")
        + failedOperations();
  }

  /// Returns one line for each protocol that had failed operations, with its first error.
  private String failedOperations() {
    Map<String, String> reasons = new LinkedHashMap<>();
    for (Point point : sweep.points()) {
      reasons.computeIfAbsent(point.protocol(), _ -> point.firstFailure());
    }
    return reasons.entrySet().stream()
        .map(it -> "\nThe first failed operation of " + it.getKey() + ": " + it.getValue())
        .collect(Collectors.joining());
  }

  String failures() {
    return sweep.failures().stream()
        .map(it -> it.protocol() + " fails: " + it.why() + "\n  again: " + replay.apply(it) + "\n")
        .collect(Collectors.joining());
  }

  private boolean hasFailedOperations() {
    return sweep.points().stream().anyMatch(it -> it.estimate(Measurement::failed).mean() > 0);
  }

  /// Returns the main table, whose first row is the heading.
  List<List<String>> overview() {
    boolean failures = hasFailedOperations();
    return table(
        point -> {
          Map<String, String> row = new LinkedHashMap<>();
          row.put("ops/s", point.estimate(Measurement::throughput).full());
          row.put("mean ms", point.estimate(run -> run.latency().mean()).full());
          row.put("p50 ms", point.estimate(run -> run.latency().p50()).full());
          row.put("p99 ms", point.estimate(run -> run.latency().p99()).full());
          if (sweep.allowsStale()) {
            row.put("read p50 ms", point.estimate(run -> run.reads().p50()).brief());
            row.put("linearizable", point.isLinearizable() ? "yes" : "NO");
            row.put("stale %", point.staleness(it -> 100 * it.share()).full());
            row.put("mean age ms", point.staleness(it -> it.ageMillis().mean()).brief());
            row.put("p99 age ms", point.staleness(it -> it.ageMillis().p99()).brief());
          }
          if (failures) {
            row.put("failed %", point.estimate(run -> 100 * run.failed()).brief());
          }
          if (sweep.hasFaults()) {
            Estimate outage = point.estimate(Measurement::outageMillis);
            row.put("outage ms", point.hasRecovered() ? outage.full() : "over " + outage.brief());
          }
          row.put("msgs/op", point.estimate(Measurement::messages).brief());
          row.put("bytes/op", point.estimate(Measurement::bytes).brief());
          row.put(
              "busiest",
              String.format(
                  Locale.ROOT,
                  "%s %.0f %%%s",
                  point.busiestName(),
                  100 * point.busiest().share(),
                  point.isSaturated() ? ", saturated" : ""));
          return row;
        });
  }

  private static String percentiles(Point point, String region) {
    return point.estimate(region, Latency::p50).brief()
        + " / "
        + point.estimate(region, Latency::p99).brief();
  }

  private List<List<String>> byRegion(BiFunction<Point, String, String> cell) {
    return table(
        point -> {
          Map<String, String> row = new LinkedHashMap<>();
          point.regions().forEach(region -> row.put(region, cell.apply(point, region)));
          return row;
        });
  }

  private List<List<String>> table(Function<Point, Map<String, String>> figures) {
    List<List<String>> rows = new ArrayList<>();
    for (Point point : sweep.points()) {
      Map<String, String> cells = figures.apply(point);
      if (rows.isEmpty()) {
        rows.add(new ArrayList<>(List.of("protocol")));
        rows.getLast().addAll(sweep.variables());
        rows.getLast().addAll(cells.keySet());
      }
      rows.add(new ArrayList<>(List.of(point.protocol())));
      rows.getLast().addAll(point.variant().values().values());
      rows.getLast().addAll(cells.values());
    }
    return rows;
  }

  JsonObject json() {
    return new JsonObject()
        .with("verdict", sweep.failures().isEmpty() ? "pass" : "fail")
        .with("seeds", sweep.seeds())
        .with("points", sweep.points().stream().map(SweepReport::json).toList())
        .with("failures", sweep.failures().stream().map(this::json).toList())
        .with("roundTrips", new RoundTrips(sweep).json());
  }

  private JsonObject json(Sweep.Failure failure) {
    return new JsonObject()
        .with("protocol", failure.protocol())
        .with("variables", failure.variant().values())
        .with("seed", failure.seed())
        .with("why", failure.why())
        .with("replay", replay.apply(failure));
  }

  private static JsonObject json(Point point) {
    JsonObject regions = new JsonObject();
    for (String name : point.regions()) {
      regions.with(
          name,
          latency(it -> point.estimate(name, it)).with("failed", point.failed(name, 1).json()));
    }
    JsonObject json =
        new JsonObject()
            .with("protocol", point.protocol())
            .with("variables", point.variant().values())
            .with("placement", point.placement())
            .with("throughput", point.estimate(Measurement::throughput).json())
            .with("saturated", point.isSaturated())
            .with("latencyMillis", latency(point, Measurement::latency))
            .with("readMillis", latency(point, Measurement::reads))
            .with("writeMillis", latency(point, Measurement::writes))
            .with("failed", point.estimate(Measurement::failed).json())
            .with("messages", point.estimate(Measurement::messages).json())
            .with("bytes", point.estimate(Measurement::bytes).json())
            .with("busiest", point.busiestName())
            .with("busiestShare", Estimate.exported(point.busiest().share()))
            .with("outageMillis", point.estimate(Measurement::outageMillis).json())
            .with("recovered", point.hasRecovered())
            .with("seconds", point.estimate(Measurement::seconds).json())
            .with("regions", regions)
            .with("firstFailure", point.firstFailure());
    return !point.variant().allowsStale()
        ? json
        : json.with("linearizable", point.isLinearizable())
            .with("stale", point.staleness(Staleness::share).json())
            .with(
                "staleAgeMillis",
                latency(figure -> point.staleness(it -> figure.applyAsDouble(it.ageMillis()))));
  }

  private static JsonObject latency(Point point, Function<Measurement, Latency> selector) {
    return latency(figure -> point.estimate(run -> figure.applyAsDouble(selector.apply(run))));
  }

  private static JsonObject latency(Function<ToDoubleFunction<Latency>, Estimate> estimate) {
    return new JsonObject()
        .with("average", estimate.apply(Latency::mean).json())
        .with("p50", estimate.apply(Latency::p50).json())
        .with("p90", estimate.apply(Latency::p90).json())
        .with("p99", estimate.apply(Latency::p99).json());
  }

  /// Returns one CSV row per data point. The columns are the flattened JSON fields, followed by the
  /// round-trip times between regions.
  String csv() {
    List<JsonObject> links = new RoundTrips(sweep).json();
    StringBuilder text = new StringBuilder();
    for (Point point : sweep.points()) {
      Map<String, @Nullable Object> row = new LinkedHashMap<>();
      json(point).forEach((name, value) -> flatten(name, value, row));
      // Move the per-region failure columns to the end, because scripts may read the
      // other columns by position.
      for (String region : point.regions()) {
        String path = "regions." + region + ".failed";
        List.of(path, path + ".margin").forEach(it -> row.put(it, row.remove(it)));
      }
      for (JsonObject link : links) {
        row.put("roundTripMillis." + link.get("from") + "." + link.get("to"), link.get("millis"));
      }
      if (text.isEmpty()) {
        text.append(Output.csv(row.keySet())).append('\n');
      }
      text.append(Output.csv(row.values())).append('\n');
    }
    return text.toString();
  }

  private static void flatten(
      String path, @Nullable Object value, Map<String, @Nullable Object> row) {
    if (value instanceof JsonObject estimate
        && estimate.containsKey("margin")
        && !path.equals("regions")) {
      row.put(path, estimate.get("mean"));
      row.put(path + ".margin", estimate.get("margin"));
    } else if (value instanceof Map<?, ?> fields) {
      fields.forEach((name, inner) -> flatten(path + "." + name, inner, row));
    } else if (value instanceof List<?> list) {
      row.put(
          path, escapeFormula(list.stream().map(String::valueOf).collect(Collectors.joining(";"))));
    } else {
      row.put(path, value instanceof String text ? escapeFormula(text) : value);
    }
  }

  /// Prefixes a cell with an apostrophe if a spreadsheet would otherwise evaluate it as a formula.
  private static String escapeFormula(String cell) {
    return FORMULA.matcher(cell).lookingAt() ? "'" + cell : cell;
  }
}
