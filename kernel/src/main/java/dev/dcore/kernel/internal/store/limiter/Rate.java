package dev.dcore.kernel.internal.store.limiter;

import dev.dcore.kernel.internal.store.NamedRules;

/// The parameters of a token bucket.
///
/// @param burst the capacity of the bucket
public record Rate(double permitsPerSecond, int burst) {
  /// Declared by a caller that relies on the limiter's stored rate.
  public static final Rate NONE = new Rate(0, 0);

  /// The longest time for which a program may keep spare permits.
  public static final long HOLD_NANOS_MAX = 100_000_000;

  private static final double SECOND = 1e9;

  /// Returns why the rate is invalid, or an empty string.
  public String problem() {
    if (!(permitsPerSecond > 0 && permitsPerSecond <= SECOND)) {
      return "the rate must be above 0, and at most a billion permits per second";
    } else if (burst < 1) {
      return "the burst must be at least 1";
    }
    return nanosFor(burst) > NamedRules.NANOS_MAX ? "the rate must refill the burst in a year" : "";
  }

  /// Returns how long spare permits are valid. It is at most the time to refill half the bucket, so
  /// spare permits never delay the refill of a busy limiter.
  public long holdNanos() {
    return Math.min(HOLD_NANOS_MAX, nanosFor(burst / 2.0));
  }

  long nanosFor(double permits) {
    return (long) StrictMath.ceil(permits * SECOND / permitsPerSecond);
  }

  double permitsIn(long nanos) {
    return nanos * permitsPerSecond / SECOND;
  }
}
