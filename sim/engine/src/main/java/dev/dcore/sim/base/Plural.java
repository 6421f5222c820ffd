package dev.dcore.sim.base;

/// Counts things in a report.
public final class Plural {
  private Plural() {}

  /// Returns a text such as `1 run` or `2 runs`.
  public static String of(long count, String noun) {
    return count == 1 ? "1 " + noun : count + " " + noun + "s";
  }
}
