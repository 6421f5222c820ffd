package dev.dcore.cli.chaos;

import dev.dcore.kernel.internal.base.TypedSpan;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An `--expect` condition of `dcore chaos random`, such as `kv.p99 < 500ms` or `kv.errors = 0`.
///
/// @param metric the metric's name
/// @param limit the threshold, in milliseconds for a latency
record Expectation(String metric, String relation, double limit) {
  private static final Pattern FORM =
      Pattern.compile("\\s*([a-z0-9.]+)\\s*(<=|>=|<|>|=)\\s*(\\S+)\\s*");
  private static final Pattern NUMBER = Pattern.compile("\\d{1,12}");

  /// The metrics that are latencies.
  static final List<String> TIMES = List.of("kv.p50", "kv.p99", "kv.max");

  /// The metrics that are counts.
  static final List<String> COUNTS =
      List.of("kv.reads", "kv.writes", "kv.errors", "kv.lost", "app.answers", "app.errors");

  /// Parses a condition such as `kv.p99 < 500ms`.
  ///
  /// @throws IllegalArgumentException if the text is invalid. The message is meant for the user.
  static Expectation parse(String text) {
    Matcher form = FORM.matcher(text);
    if (!form.matches()) {
      throw new IllegalArgumentException(
          "an expectation must look like 'kv.p99 < 500ms', not \"" + text + "\"");
    }
    String metric = form.group(1);
    String value = form.group(3);
    double limit;
    if (TIMES.contains(metric)) {
      limit =
          TypedSpan.millis(value)
              .orElseThrow(
                  () ->
                      new IllegalArgumentException(
                          metric + " takes a time, such as 500ms, not \"" + value + "\""))
              .doubleValue();
    } else if (COUNTS.contains(metric)) {
      if (!NUMBER.matcher(value).matches()) {
        throw new IllegalArgumentException(metric + " takes a number, not \"" + value + "\"");
      }
      limit = Double.parseDouble(value);
    } else {
      throw new IllegalArgumentException(
          "there is no metric "
              + metric
              + "; choose one of: "
              + String.join(", ", TIMES)
              + ", "
              + String.join(", ", COUNTS));
    }
    return new Expectation(metric, form.group(2), limit);
  }

  boolean isMet(Map<String, Double> metrics) {
    double value = metrics.getOrDefault(metric, Double.NaN);
    return switch (relation) {
      case "<" -> value < limit;
      case "<=" -> value <= limit;
      case ">" -> value > limit;
      case ">=" -> value >= limit;
      default -> value == limit;
    };
  }
}
