package dev.dcore.bench.figures;

import java.util.List;

/// Builds report rows for the ratio of our result to that of another system (a "peer"). Each of our
/// samples is divided by the peer's corresponding sample, and the row shows the geometric mean of
/// these ratios. The 95 % confidence interval is computed from the logarithms of the ratios, using
/// Student's t-distribution.
public final class Ratio {
  public static final String UNIT = "ratio";

  /// The names of the fields that hold the interval's bounds. The bounds are null if there are
  /// fewer than two ratios.
  public static final String LOW = "low";

  public static final String HIGH = "high";

  /// The name of the flag that marks a ratio as withheld, because a JVM was still warming up.
  public static final String COLD = "cold";

  /// The 97.5th percentiles of Student's t for 1 to 10 degrees of freedom. Larger samples use the
  /// value for 10, which makes their interval at most 14 % too wide.
  private static final List<Double> T =
      List.of(12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228);

  private Ratio() {}

  public static String name(String peer, String load) {
    return "ours ÷ " + peer + ": " + load;
  }

  /// Divides the samples pairwise, skipping any pair that contains a zero, and summarizes the
  /// ratios.
  public static Row row(Figure figure, Samples ours, Samples theirs) {
    Samples ratios =
        Samples.ratios(ours.taken(), theirs.taken())
            .withoutEmptyTurns()
            .withErrors(ours.error(), theirs.error());
    return withMean(Row.of(figure, ratios), ratios);
  }

  /// Whether the row is a paired ratio from [#row].
  public static boolean isPaired(Row row) {
    return row.fields().containsKey(LOW);
  }

  /// Marks the row as [#COLD], and removes its numbers.
  static Row cold(Row row) {
    Row blank = row.with(COLD, true).with("runs", 0);
    for (String field : List.of("value", "min", "max", LOW, HIGH)) {
      blank = blank.with(field, null);
    }
    return blank;
  }

  /// Returns a copy of the row with the geometric mean of `ratios` and its confidence interval.
  /// With fewer than two ratios, the value is unchanged and the bounds are null.
  static Row withMean(Row row, Samples ratios) {
    int count = ratios.count();
    if (count < 2) {
      return row.with(LOW, null).with(HIGH, null);
    }
    Samples logs = new Samples(ratios.taken().stream().map(Math::log).toList());
    double mean = logs.mean();
    double squares = logs.taken().stream().mapToDouble(each -> Math.pow(each - mean, 2)).sum();
    double t = T.get(Math.min(count - 1, T.size()) - 1);
    double margin = t * Math.sqrt(squares / (count - 1) / count);
    return row.with("value", Math.exp(mean))
        .with(LOW, Math.exp(mean - margin))
        .with(HIGH, Math.exp(mean + margin));
  }
}
