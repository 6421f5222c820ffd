package dev.dcore.bench.figures;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Combines the rows of several "starts": repetitions of a benchmark with fresh processes and
/// directories. Results vary more between starts than within a start, so the range across starts is
/// the better measure of noise.
public final class Starts {
  /// The name of the field that holds the number of starts. The field `runs` counts only the starts
  /// that produced a value.
  public static final String FIELD = "starts";

  private Starts() {}

  /// Returns one row per measured quantity, with its median and range across starts.
  ///
  /// The row of a [Ratio] has a geometric mean and a confidence interval instead. It uses only the
  /// starts in which the JVMs had warmed up.
  ///
  /// Each failed start adds an error row. The values of the other starts are still used.
  public static List<Row> combined(List<List<Row>> starts) {
    Map<String, List<Row>> byFigure = new LinkedHashMap<>();
    List<Row> failures = new ArrayList<>();
    for (int start = 0; start < starts.size(); start++) {
      List<Row> rows = starts.get(start);
      rows.forEach(row -> byFigure.computeIfAbsent(row.figure(), _ -> new ArrayList<>()).add(row));
      Figure failure = new Figure("start " + (start + 1), "-");
      rows.stream()
          .map(Row::error)
          .filter(Objects::nonNull)
          .distinct()
          .forEach(error -> failures.add(Row.of(failure, Samples.NONE.withErrors(error))));
    }
    List<Row> combined = new ArrayList<>();
    byFigure.values().forEach(rows -> combined.add(merge(rows).with(FIELD, starts.size())));
    combined.addAll(failures);
    return combined;
  }

  /// Merges the rows that the different starts produced for the same quantity.
  private static Row merge(List<Row> rows) {
    List<Row> valid =
        rows.stream()
            .filter(row -> row.error() == null && row.fields().get("value") != null)
            .toList();
    if (valid.isEmpty()) {
      return rows.getFirst();
    }
    Row row = valid.getFirst();
    // Take the median of every decimal field, including secondary ones such as latencies.
    for (String field : valid.getFirst().fields().keySet()) {
      if (row.fields().get(field) instanceof Double) {
        row = row.with(field, numbers(valid, field).median());
      }
    }
    Samples values = numbers(valid, "value");
    // An "empty turn" is a timed run in which no operation completed.
    int emptyTurns =
        numbers(valid, Row.EMPTY_TURNS).taken().stream().mapToInt(Double::intValue).sum();
    return (Ratio.isPaired(row) ? Ratio.withMean(row, values) : row)
        .with("runs", values.count())
        .with("min", values.min())
        .with("max", values.max())
        .with("values", values.taken())
        .with(emptyTurns == 0 ? Map.of() : Map.of(Row.EMPTY_TURNS, emptyTurns));
  }

  private static Samples numbers(List<Row> rows, String field) {
    List<Double> numbers = new ArrayList<>();
    for (Row row : rows) {
      if (row.fields().get(field) instanceof Number number) {
        numbers.add(number.doubleValue());
      }
    }
    return new Samples(numbers);
  }
}
