package dev.dcore.sim.campaign;

/// Formats the times in a run's report. `String.format` is too slow for every line that a program
/// logs.
public final class Decimals {
  private Decimals() {}

  /// Returns `value / unit`, rounded half up.
  ///
  /// @param value not negative
  /// @param unit a power of ten with at least as many zeros as `places`
  public static String of(long value, long unit, int places) {
    long scale = StrictMath.powExact(10L, places);
    long step = unit / scale;
    long steps = (value + step / 2) / step;
    return steps / scale + "." + Long.toString(scale + steps % scale).substring(1);
  }
}
