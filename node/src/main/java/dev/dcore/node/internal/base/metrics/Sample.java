package dev.dcore.node.internal.base.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One sample in the Prometheus text format, such as `dcore_members{state="alive"} 3.0`.
public record Sample(String series, SortedMap<String, String> labels, double value) {
  /// A label may contain characters that end a line in Unicode, but not in this format.
  private static final Pattern LINE = Pattern.compile("(?s)([\\w:]+)(?:\\{(.*)})? (\\S+)");

  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*)\"");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

  /// Parses an agent's response to `GET /metrics`. Lines that are not samples are skipped.
  public static List<Sample> parse(String text) {
    List<Sample> samples = new ArrayList<>();
    for (String line : text.split("\n", -1)) {
      Matcher matcher = LINE.matcher(line);
      if (!line.startsWith("#") && matcher.matches()) {
        String labels = matcher.group(2);
        samples.add(
            new Sample(
                matcher.group(1), labels(labels == null ? "" : labels), number(matcher.group(3))));
      }
    }
    return samples;
  }

  private static SortedMap<String, String> labels(String text) {
    SortedMap<String, String> labels = new TreeMap<>();
    Matcher label = LABEL.matcher(text);
    while (label.find()) {
      String value =
          ESCAPE
              .matcher(label.group(2))
              .replaceAll(escape -> escape.group(1).equals("n") ? "\n" : "$1");
      labels.put(label.group(1), value);
    }
    return labels;
  }

  private static double number(String text) {
    return switch (text) {
      case "+Inf" -> Double.POSITIVE_INFINITY;
      case "-Inf" -> Double.NEGATIVE_INFINITY;
      default -> Double.parseDouble(text);
    };
  }
}
