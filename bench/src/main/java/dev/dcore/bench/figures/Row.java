package dev.dcore.bench.figures;

import dev.dcore.cli.command.Output;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One result of a benchmark: a [Figure] with its measured value, statistics and error, as a JSON
/// object.
///
/// @param fields the object's fields, in order
public record Row(Map<String, @Nullable Object> fields) {
  /// The name of the field that counts the timed runs ("turns") in which no operation completed.
  public static final String EMPTY_TURNS = "emptyTurns";

  private static final double PRECISION = 1_000;

  /// The fields that [#text] shows as columns.
  private static final List<String> COLUMNS =
      List.of("figure", "value", "min", "max", "unit", "runs");

  /// The fields that only repeat parts of the figure's name, for the manual's tables.
  private static final List<String> PLACE = List.of("row", "column");

  /// Returns a row whose value is the median of the samples.
  ///
  /// @param samples the measured values, which may be empty only if there is an error
  public static Row of(Figure figure, Samples samples) {
    boolean empty = samples.isEmpty();
    if (empty && samples.error() == null) {
      throw new IllegalArgumentException(figure.name() + " has neither a value nor an error");
    }
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("figure", figure.name());
    json.put("value", empty ? null : rounded(samples.median()));
    json.put("unit", figure.unit());
    json.put("runs", samples.count());
    json.put("min", empty ? null : rounded(samples.min()));
    json.put("max", empty ? null : rounded(samples.max()));
    json.put("error", samples.error());
    return new Row(json);
  }

  /// Returns a row whose value is the median of several timed runs. Runs in which no operation
  /// completed are excluded from the median and counted in [#EMPTY_TURNS].
  public static Row ofTurns(Figure figure, Samples turns) {
    Samples results = turns.withoutEmptyTurns();
    int empty = turns.count() - results.count();
    return empty == 0 ? of(figure, results) : of(figure, results).with(EMPTY_TURNS, empty);
  }

  /// Returns a copy with a field added or replaced.
  public Row with(String name, @Nullable Object value) {
    Map<String, @Nullable Object> copy = new LinkedHashMap<>(fields);
    copy.put(name, value instanceof Double number ? rounded(number) : value);
    return new Row(copy);
  }

  public Row with(Map<String, ?> extraFields) {
    Row result = this;
    for (Map.Entry<String, ?> each : extraFields.entrySet()) {
      result = result.with(each.getKey(), each.getValue());
    }
    return result;
  }

  public String figure() {
    return String.valueOf(fields.get("figure"));
  }

  public @Nullable String error() {
    return (String) fields.get("error");
  }

  /// Formats the rows as a table for a terminal. Their other fields and errors follow it.
  public static String text(List<Row> rows) {
    List<List<String>> cells = new ArrayList<>();
    cells.add(COLUMNS.stream().map(column -> column.toUpperCase(Locale.ROOT)).toList());
    rows.forEach(row -> cells.add(COLUMNS.stream().map(row::cell).toList()));
    StringBuilder text = new StringBuilder(Output.table(cells));
    for (Row row : rows) {
      List<String> notes =
          row.fields.keySet().stream()
              .filter(field -> !COLUMNS.contains(field) && row.fields.get(field) != null)
              .filter(field -> !PLACE.contains(field))
              .map(field -> field + " " + row.cell(field))
              .toList();
      text.append(notes.isEmpty() ? "" : row.figure() + ": " + String.join("; ", notes) + "\n");
    }
    return text.toString();
  }

  private String cell(String field) {
    Object value = fields.get(field);
    return value instanceof Double number && number == Math.rint(number)
        ? String.valueOf(number.longValue())
        : Output.orDash(value);
  }

  /// Returns the rows as a JSON array.
  public static String json(List<Row> rows) {
    return Output.prettyJson(rows.stream().map(Row::fields).toList()) + "\n";
  }

  private static double rounded(double value) {
    return Math.round(value * PRECISION) / PRECISION;
  }
}
