package dev.dcore.bench.figures;

/// The statistic that reduces [Samples] to one value.
public enum Statistic {
  MEAN("mean", 0),
  GEOMETRIC_MEAN("geometric mean", 0),
  MEDIAN("median", 0.5),
  P99("p99", 0.99),
  P999("p99.9", 0.999),
  MAX("max", 1);

  private final String word;

  /// The quantile that this statistic selects, from 0 to 1. The two means do not use it.
  private final double quantile;

  Statistic(String word, double quantile) {
    this.word = word;
    this.quantile = quantile;
  }

  /// Returns the name shown in reports.
  public String word() {
    return word;
  }

  /// The minimum number of samples for a meaningful result.
  public int samplesMin() {
    return this == P99 || this == P999 ? (int) Math.round(1 / (1 - quantile)) : 1;
  }

  public double of(Samples samples) {
    return switch (this) {
      case MEAN -> samples.mean();
      case GEOMETRIC_MEAN ->
          Math.exp(new Samples(samples.taken().stream().map(Math::log).toList()).mean());
      case MEDIAN -> samples.median();
      case P99, P999, MAX -> samples.quantile(quantile);
    };
  }
}
