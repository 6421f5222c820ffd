package dev.dcore.bench.page;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.bench.figures.Ratio;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Starts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads the JSON results that `dcore bench all --report` saved. They use these terms:
///
/// - A *part* is one benchmark of the suite.
/// - A *figure* is a measured quantity. A part has one row per figure.
/// - A *start* is one repetition of a part, with fresh processes.
/// - A *turn* is one timed run within a start.
///
/// @param parts maps each benchmark's name to its results, in the order of first measurement
record Results(Map<String, Object> parts) {
  static Results parse(String json) throws IOException {
    return new Results(JSON.std.mapFrom(json));
  }

  /// Returns a figure's median and range, or empty if the measurement is missing or failed.
  Optional<Value> value(String figure) {
    return row(figure)
        .filter(row -> row.get("error") == null)
        .map(
            row ->
                Value.of(number(row, "value"), number(row, "min"), number(row, "max"))
                    .with(gaps(row)));
  }

  /// Returns notes on a row's missing samples: repetitions that produced no value, and timed runs
  /// in which no operation completed.
  private static List<String> gaps(Map<?, ?> row) {
    List<String> gaps = new ArrayList<>();
    if (row.get(Starts.FIELD) instanceof Integer starts && number(row, "runs") < starts) {
      gaps.add(row.get("runs") + " of " + starts + " starts");
    }
    if (row.get(Row.EMPTY_TURNS) instanceof Integer turns) {
      gaps.add(turns + (turns == 1 ? " empty turn" : " empty turns"));
    }
    return gaps;
  }

  /// Returns how many times the benchmark was run with fresh processes.
  int starts(String part) {
    return rows(required(parts, part))
        .mapToInt(row -> row.get(Starts.FIELD) instanceof Integer starts ? starts : 1)
        .max()
        .orElse(1);
  }

  private static double number(Map<?, ?> row, String field) {
    return ((Number) required(row, field)).doubleValue();
  }

  /// Formats a [Ratio] with its confidence interval. A ratio without a value is shown as `cold` if
  /// a JVM was still warming up, and otherwise as `-`. Returns empty if there is no such row.
  Optional<String> ratio(String figure) {
    return row(figure).map(Results::ratio);
  }

  private static String ratio(Map<?, ?> row) {
    if (row.get("error") != null || row.get("value") == null) {
      return row.containsKey(Ratio.COLD) ? "cold" : "-";
    }
    String text = String.format(Locale.ROOT, "%.2f", number(row, "value"));
    if (row.get(Ratio.LOW) != null) {
      text +=
          String.format(
              Locale.ROOT, " (%.2f–%.2f)", number(row, Ratio.LOW), number(row, Ratio.HIGH));
    }
    return Value.withGaps(text, gaps(row));
  }

  /// Returns a description of each compared system: its version, client and settings. A description
  /// is omitted if a longer one begins with the same text.
  List<String> peers() {
    List<String> descriptions =
        field("version").filter(version -> !version.startsWith("distributed-core")).toList();
    return descriptions.stream()
        .filter(
            prefix -> descriptions.stream().filter(other -> other.startsWith(prefix)).count() == 1)
        .toList();
  }

  /// Returns the distinct values of a field in all rows, in order.
  List<String> distinct(String field) {
    return field(field).toList();
  }

  /// Returns what a row of the table of features needs, or an empty string.
  String needs(String feature) {
    return rows()
        .filter(row -> feature.equals(row.get("row")) && row.get("needs") != null)
        .map(row -> String.valueOf(row.get("needs")))
        .findFirst()
        .orElse("");
  }

  List<String> errors() {
    return field("error").toList();
  }

  /// Returns a field of a benchmark's metadata, such as the commit that was measured.
  String metadata(String part, String field) {
    return String.valueOf(((Map<?, ?>) required(parts, part)).get(field));
  }

  private static Object required(Map<?, ?> object, String field) {
    return Objects.requireNonNull(object.get(field), () -> "the saved results lack " + field);
  }

  private Stream<String> field(String name) {
    return rows()
        .filter(row -> row.get(name) != null)
        .map(row -> String.valueOf(row.get(name)))
        .distinct();
  }

  private Optional<Map<?, ?>> row(String figure) {
    return rows().filter(row -> figure.equals(row.get("figure"))).findFirst();
  }

  private Stream<Map<?, ?>> rows() {
    return parts.values().stream().flatMap(Results::rows);
  }

  private static Stream<Map<?, ?>> rows(Object part) {
    return ((List<?>) required((Map<?, ?>) part, "rows")).stream().map(row -> (Map<?, ?>) row);
  }
}
