package dev.dcore.bench.figures;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.cli.command.Output;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One result of a benchmark: a [Figure] with its measured value, statistics and error, as a JSON
/// object. A [Table] prints it.
///
/// @param fields the object's fields, in order
public record Row(Map<String, @Nullable Object> fields) {
  /// The name of the field that counts the timed runs ("turns") in which no operation completed.
  public static final String EMPTY_TURNS = "emptyTurns";

  private static final double PRECISION = 1_000;

  /// Returns a row whose value is the median of the samples.
  public static Row of(Figure figure, Samples samples) {
    return of(figure, samples, Statistic.MEDIAN);
  }

  public static Row of(Figure figure, Samples samples, Statistic statistic) {
    return of(figure, samples, statistic, "", null);
  }

  /// Returns a row that summarizes the samples and compares the result with a baseline.
  ///
  /// @param samples the measured values, which may be empty only if there is an error
  /// @param statistic the statistic that reduces the samples to one value
  /// @param baseline the name of the baseline
  /// @param baselineValue the baseline's value in the figure's unit, measured in the same run; null
  ///   if there is no baseline
  public static Row of(
      Figure figure,
      Samples samples,
      Statistic statistic,
      String baseline,
      @Nullable Double baselineValue) {
    boolean empty = samples.isEmpty();
    if (empty && samples.error() == null) {
      throw new IllegalArgumentException(figure.name() + " has neither a value nor an error");
    }
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("figure", figure.name());
    json.put("value", empty ? null : rounded(statistic.of(samples)));
    json.put("unit", figure.unit());
    json.put("baseline", baselineValue == null ? null : baseline);
    json.put("ratio", empty ? null : ratio(statistic.of(samples), baselineValue));
    json.put("target", Double.isNaN(figure.target()) ? null : figure.target());
    // A figure with an error never meets its target, whatever its value.
    json.put("met", samples.error() == null && figure.isMetBy(statistic.of(samples)));
    json.put("bound", figure.bound().words);
    json.put("baselineValue", baselineValue == null ? null : rounded(baselineValue));
    json.put("runs", samples.count());
    json.put("median", empty ? null : rounded(samples.median()));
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

  private static @Nullable Double ratio(double value, @Nullable Double baseline) {
    return baseline == null || baseline == 0 ? null : rounded(value / baseline);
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

  public Row withTargetOf(Figure figure) {
    boolean met = fields.get("value") instanceof Double value && figure.isMetBy(value);
    return with("target", figure.target()).with("met", met && error() == null);
  }

  public String figure() {
    return String.valueOf(fields.get("figure"));
  }

  public @Nullable String error() {
    return (String) fields.get("error");
  }

  /// Returns whether the result meets its target.
  public boolean met() {
    return Boolean.TRUE.equals(fields.get("met"));
  }

  /// Returns the rows as a JSON array.
  public static String json(List<Row> rows) {
    return Output.prettyJson(rows.stream().map(Row::fields).toList()) + "\n";
  }

  /// Parses a JSON array that was written by [#json].
  public static List<Row> parse(String json) throws IOException {
    List<Row> rows = new ArrayList<>();
    for (Object row : JSON.std.listFrom(json)) {
      Map<String, @Nullable Object> fields = new LinkedHashMap<>();
      ((Map<?, ?>) row).forEach((name, value) -> fields.put(String.valueOf(name), value));
      rows.add(new Row(fields));
    }
    return rows;
  }

  public static double rounded(double value) {
    return Math.round(value * PRECISION) / PRECISION;
  }
}
