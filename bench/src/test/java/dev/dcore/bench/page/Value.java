package dev.dcore.bench.page;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;

/// A benchmark result for a table cell: the median, minimum and maximum of its samples, rounded to
/// three significant digits.
///
/// @param gaps notes about missing samples, printed after the number. For example, `2 of 3 starts`
///   says that only two of the benchmark's three repetitions produced a result
record Value(BigDecimal median, BigDecimal min, BigDecimal max, List<String> gaps) {
  private static final MathContext DIGITS = new MathContext(3);
  private static final MathContext RATIO_DIGITS = new MathContext(2);

  static Value of(double median, double min, double max) {
    return new Value(roundToDigits(median), roundToDigits(min), roundToDigits(max), List.of());
  }

  Value with(List<String> missing) {
    return new Value(median, min, max, missing);
  }

  Value lowest() {
    return new Value(min, min, min, gaps);
  }

  private static BigDecimal roundToDigits(double number) {
    return BigDecimal.valueOf(number).round(DIGITS);
  }

  private static String text(BigDecimal number) {
    BigDecimal plain = number.stripTrailingZeros();
    return String.format(Locale.ROOT, "%,." + Math.max(0, plain.scale()) + "f", plain);
  }

  /// Formats the median, followed by any notes about missing samples.
  String brief() {
    return withGaps(text(median), gaps);
  }

  /// Formats the median with two significant digits.
  String rough() {
    return text(median.round(RATIO_DIGITS));
  }

  /// Like [#brief], but includes the range, as in `23,100 (16,400–37,400)`.
  String withRange() {
    String range = min.compareTo(max) == 0 ? "" : " (" + text(min) + "–" + text(max) + ")";
    return withGaps(text(median) + range, gaps);
  }

  static String withGaps(String figure, List<String> gaps) {
    return gaps.isEmpty() ? figure : figure + ", " + String.join(", ", gaps);
  }

  /// Formats this median divided by another system's, or returns `-` if the divisor is zero.
  String dividedBy(Value peer) {
    return peer.median.signum() == 0
        ? "-"
        : median.divide(peer.median, RATIO_DIGITS).toPlainString();
  }
}
