package dev.dcore.cli.sim.measure;

import dev.dcore.node.admin.JsonObject;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/// The mean of a metric over independent runs, with its 95 % confidence interval from Student's
/// t-distribution.
///
/// @param mean the mean, or NaN if no run reported the metric
/// @param margin half the width of the interval, or NaN if fewer than two runs reported the metric
record Estimate(double mean, double margin) {
  /// The 0.975 quantiles of Student's t, for 1 to 5 degrees of freedom.
  private static final double[] QUANTILES = {12.706, 4.303, 3.182, 2.776, 2.571};

  private static final MathContext EXPORT_PRECISION = new MathContext(6);

  static Estimate of(DoubleStream figures) {
    double[] samples = figures.filter(Double::isFinite).toArray();
    double mean = DoubleStream.of(samples).average().orElse(Double.NaN);
    if (samples.length < 2) {
      return new Estimate(mean, Double.NaN);
    }
    double sumOfSquares = DoubleStream.of(samples).map(each -> (each - mean) * (each - mean)).sum();
    int degreesOfFreedom = samples.length - 1;
    return new Estimate(
        mean,
        quantile(degreesOfFreedom) * Math.sqrt(sumOfSquares / degreesOfFreedom / samples.length));
  }

  /// Returns the 0.975 quantile of Student's t. Beyond the table, uses Fisher's expansion in 1 /
  /// `degreesOfFreedom`, which is accurate to 0.1 %.
  private static double quantile(int degreesOfFreedom) {
    return degreesOfFreedom <= QUANTILES.length
        ? QUANTILES[degreesOfFreedom - 1]
        : 1.96
            + (2.3723 + (2.8225 + 2.5558 / degreesOfFreedom) / degreesOfFreedom) / degreesOfFreedom;
  }

  /// Formats the mean with three significant digits. A mean of 100 or more is rounded to an
  /// integer.
  String brief() {
    return text(mean);
  }

  /// Formats the mean and its margin, such as `71.4 ±0.3`.
  String full() {
    return Double.isNaN(margin) ? brief() : brief() + " ±" + text(margin);
  }

  private String text(double number) {
    int decimals = mean >= 100 || mean == 0 ? 0 : mean >= 10 ? 1 : mean >= 1 ? 2 : 3;
    return Double.isNaN(number) ? "-" : String.format(Locale.ROOT, "%,." + decimals + "f", number);
  }

  JsonObject json() {
    return new JsonObject().with("mean", exported(mean)).with("margin", exported(margin));
  }

  /// Rounds to six significant digits for JSON and CSV. Returns null for NaN.
  static @Nullable BigDecimal exported(double number) {
    if (Double.isNaN(number)) {
      return null;
    }
    BigDecimal rounded =
        BigDecimal.valueOf(number)
            .round(EXPORT_PRECISION)
            .setScale(6, RoundingMode.HALF_EVEN)
            .stripTrailingZeros();
    return rounded.setScale(Math.max(0, rounded.scale()), RoundingMode.UNNECESSARY);
  }
}
