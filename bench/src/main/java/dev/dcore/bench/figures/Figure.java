package dev.dcore.bench.figures;

/// A quantity that a benchmark measures, with its unit and its performance target.
///
/// @param target the worst value that is still acceptable, or [#NONE] if there is no target
public record Figure(String name, String unit, Bound bound, double target) {
  /// The target of a figure that has none. It is NaN, so [#isMetBy] always returns false.
  public static final double NONE = Double.NaN;

  /// Whether the target is an upper or a lower bound.
  enum Bound {
    AT_MOST("at most"),
    AT_LEAST("at least");

    /// How this bound is spelled in the JSON output.
    final String words;

    Bound(String words) {
      this.words = words;
    }
  }

  public static Figure atMost(String name, String unit, double target) {
    return new Figure(name, unit, Bound.AT_MOST, target);
  }

  public static Figure atLeast(String name, String unit, double target) {
    return new Figure(name, unit, Bound.AT_LEAST, target);
  }

  boolean isMetBy(double value) {
    return switch (bound) {
      case AT_MOST -> value <= target;
      case AT_LEAST -> value >= target;
    };
  }
}
