package dev.dcore.kernel.testing;

/// Scales the tests tagged `soak`, which have a short form for `./dcore check` and a long form for
/// `./dcore soak`.
public final class Soak {
  /// Whether this is the long form.
  public static final boolean ON = Boolean.getBoolean("dcore.soak");

  /// A positive number that is 1 in `check`, and changes with the commit and the day in `soak`.
  /// Tests draw seeds from it; `-Ddcore.seeds.fresh=N` replays a run.
  public static final long FRESH_SEED = Long.getLong("dcore.seeds.fresh", 1);

  private Soak() {}

  /// Returns the workload size, such as an iteration count, for the current form.
  ///
  /// @param property the system property that overrides both sizes
  public static int size(String property, int inCheck, int inSoak) {
    return Integer.getInteger(property, ON ? inSoak : inCheck);
  }
}
