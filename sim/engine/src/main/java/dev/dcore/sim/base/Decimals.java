package dev.dcore.sim.base;

/// Formats the timestamps in a run's report. Every line that a program logs needs a timestamp, and
/// `String.format` would be too slow for that.
public final class Decimals {
  private Decimals() {}

  /// Formats `value / unit` with the given number of decimal places, rounding half up.
  ///
  /// @param value the number to format, which must not be negative
  /// @param unit a power of ten with at least as many zeros as `places`
  public static String of(long value, long unit, int places) {
    long scale = StrictMath.powExact(10L, places);
    long step = unit / scale;
    long steps = (value + step / 2) / step;
    // Adding `scale` and then dropping its leading 1 pads the fraction with zeros.
    return steps / scale + "." + Long.toString(scale + steps % scale).substring(1);
  }
}
