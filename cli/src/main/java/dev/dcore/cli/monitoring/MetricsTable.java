package dev.dcore.cli.monitoring;

import dev.dcore.cli.command.Output;
import dev.dcore.node.internal.base.Words;
import dev.dcore.node.internal.base.metrics.Sample;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The table that `dcore metrics` prints, with one row per metric and one column per agent.
public final class MetricsTable {
  static final String PREFIX = "dcore_";

  private static final double P99 = 0.99;

  /// The formatted values, by agent name and then by metric name with labels.
  private final Map<String, Map<String, String>> columns = new LinkedHashMap<>();

  /// Identifies a row by its metric name and labels. The bucket label `le` is omitted, so that all
  /// samples of a histogram have the same key.
  private record Key(String metric, SortedMap<String, String> labels) {
    static Key of(Sample sample, String suffix) {
      SortedMap<String, String> labels = new TreeMap<>(sample.labels());
      labels.remove("le");
      String series = sample.series();
      return new Key(series.substring(0, series.length() - suffix.length()), labels);
    }

    String text() {
      String name = metric.startsWith(PREFIX) ? metric.substring(PREFIX.length()) : metric;
      return labels.isEmpty()
          ? name
          : name
              + labels.entrySet().stream()
                  .map(each -> each.getKey() + "=" + each.getValue())
                  .collect(Collectors.joining(",", "{", "}"));
    }
  }

  void add(String agent, List<Sample> samples) {
    Map<String, String> cells = new LinkedHashMap<>();
    Map<Key, List<Sample>> histograms = new LinkedHashMap<>();
    for (Sample each : samples) {
      if (each.series().endsWith("_bucket")) {
        histograms.computeIfAbsent(Key.of(each, "_bucket"), _ -> new ArrayList<>()).add(each);
      }
    }
    for (Sample each : samples) {
      String series = each.series();
      Key key = Key.of(each, "");
      Key histogram = Key.of(each, suffix(series));
      List<Sample> buckets = histograms.get(histogram);
      if (buckets != null) {
        if (series.endsWith("_count")) {
          cells.put(histogram.text(), formatHistogram(each.value(), buckets));
        }
      } else if (isEnumeration(series)) {
        if (each.value() == 1) {
          cells.put(new Key(series, new TreeMap<>()).text(), key.labels().firstEntry().getValue());
        }
      } else {
        cells.put(key.text(), text(series, each.value()));
      }
    }
    columns.put(agent, cells);
  }

  private static String suffix(String series) {
    for (String each : List.of("_bucket", "_count", "_sum", "_max")) {
      if (series.endsWith(each)) {
        return each;
      }
    }
    return "";
  }

  /// Whether the metric is an enumeration: 1 for the current label value, and 0 for the others.
  private static boolean isEnumeration(String series) {
    return series.equals("dcore_phase") || series.equals("dcore_raft_role");
  }

  /// Formats a histogram as its count and its 99th percentile, such as `12, 99 % within 5.0 ms`.
  private static String formatHistogram(double count, List<Sample> buckets) {
    if (count == 0) {
      return "0";
    }
    double bound =
        buckets.stream()
            .filter(each -> each.value() >= P99 * count)
            .map(each -> bound(each.labels().getOrDefault("le", "+Inf")))
            .min(Comparator.naturalOrder())
            .orElse(Double.POSITIVE_INFINITY);
    return Words.number(count)
        + (Double.isInfinite(bound) ? ", some very slow" : ", 99 % within " + seconds(bound));
  }

  private static double bound(String bound) {
    return bound.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(bound);
  }

  private static String text(String series, double value) {
    String name = series.endsWith("_total") ? series.substring(0, series.length() - 6) : series;
    if (name.endsWith("_seconds")) {
      return seconds(value);
    }
    if (name.endsWith("_bytes")) {
      return Output.bytes(Math.round(value));
    }
    return name.endsWith("_ratio")
        ? String.format(Locale.ROOT, "%.0f %%", 100 * value)
        : Words.number(value);
  }

  private static String seconds(double value) {
    return value < 1
        ? String.format(Locale.ROOT, "%.1f ms", 1_000 * value)
        : String.format(Locale.ROOT, "%.1f s", value);
  }

  String render() {
    List<List<String>> rows = new ArrayList<>();
    List<String> head = new ArrayList<>(List.of("METRIC"));
    head.addAll(columns.keySet());
    rows.add(head);
    columns.values().stream()
        .flatMap(each -> each.keySet().stream())
        .distinct()
        .sorted()
        .forEach(
            metric -> {
              List<String> row = new ArrayList<>(List.of(metric));
              columns.values().forEach(each -> row.add(Output.orDash(each.get(metric))));
              rows.add(row);
            });
    return Output.table(rows);
  }
}
