package dev.dcore.bench.page;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;

/// A median and its range, rounded as they are printed.
///
/// @param gaps starts and turns that had no result, in words
record Value(BigDecimal median, BigDecimal min, BigDecimal max, List<String> gaps) {
  private static final MathContext DIGITS = new MathContext(3);
  private static final MathContext RATIO_DIGITS = new MathContext(2);

  static Value of(double median, double min, double max) {
    return new Value(rounded(median), rounded(min), rounded(max), List.of());
  }

  Value with(List<String> missing) {
    return new Value(median, min, max, missing);
  }

  private static BigDecimal rounded(double number) {
    return BigDecimal.valueOf(number).round(DIGITS);
  }

  static String text(BigDecimal number) {
    BigDecimal plain = number.stripTrailingZeros();
    return String.format(Locale.ROOT, "%,." + Math.max(0, plain.scale()) + "f", plain);
  }

  boolean hasRange() {
    return min.compareTo(max) != 0;
  }

  /// As in `23,100 (16,400–37,400)`.
  String withRange() {
    String range = hasRange() ? " (" + text(min) + "–" + text(max) + ")" : "";
    return text(median) + range + (gaps.isEmpty() ? "" : ", " + String.join(", ", gaps));
  }

  /// The quotient of the printed medians, and what it means for this one.
  String against(Value peer, boolean lowerIsBetter) {
    if (peer.median.signum() == 0) {
      return "-";
    }
    String ratio = median.divide(peer.median, RATIO_DIGITS).toPlainString();
    if (!hasRange() || !peer.hasRange() || !gaps.isEmpty() || !peer.gaps.isEmpty()) {
      return ratio;
    }
    if (min.compareTo(peer.max) <= 0 && peer.min.compareTo(max) <= 0) {
      return ratio + ", ranges overlap";
    }
    return ratio + (median.compareTo(peer.median) < 0 == lowerIsBetter ? ", better" : ", worse");
  }
}
