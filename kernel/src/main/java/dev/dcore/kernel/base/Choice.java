package dev.dcore.kernel.base;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.ChoiceLog;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Mix;

/// A named, reproducible stream of random values, created by [Choices#choice]. Each call consumes
/// the next value, which is called a *draw*. Use it only on the node's event loop.
///
/// Every draw has a *quiet value*, the result for which nothing unusual happens: zero, false, or
/// the low end of the range. The simulator simplifies a failing run by replacing draws with their
/// quiet values.
@Api
public final class Choice {
  private final long key;

  /// Records this stream's draws, and may replace their values.
  private final ChoiceLog.Track track;

  /// Replaces `track` for draws that happen to equal their quiet value. This is an optimization:
  /// many streams share one such object, so it stays in the CPU cache.
  private final ChoiceLog.Track quietTrack;

  private long ordinal;

  Choice(long key, ChoiceLog.Track track) {
    this.key = key;
    this.track = track;
    this.quietTrack = track.ofQuiet();
  }

  /// Returns a uniformly distributed number from 0 to `bound - 1`. The quiet value is 0.
  public int below(int bound) {
    Invariant.check(bound > 0, "bound must be positive");
    return (int) settle(Math.unsignedMultiplyHigh(next(), bound), 0, bound - 1L);
  }

  /// Returns a uniformly distributed number from `low` to `high`, inclusive. The quiet value is
  /// `low`.
  public long between(long low, long high) {
    Invariant.check(low <= high, "low must not exceed high");
    return settle(low + Math.unsignedMultiplyHigh(next(), high - low + 1), low, high);
  }

  /// Returns true with the given probability. The quiet value is false.
  public boolean chance(double probability) {
    if (probability <= 0) {
      ordinal++;
      return false;
    }
    return settle(nextDouble() < probability ? 1 : 0, 0, 1) != 0;
  }

  /// Returns 64 random bits. The quiet value is 0.
  public long bits() {
    long drawn = next();
    return (drawn == 0 ? quietTrack : track).settle(ordinal - 1, drawn, 0);
  }

  /// Returns an exponentially distributed duration. It is taken from a table of 4,096 quantiles,
  /// whose largest entry is about nine times the mean. The quiet value is 0.
  public long exponential(long meanNanos) {
    long bits = next();
    double quantile = Quantiles.EXPONENTIAL[(int) (bits >>> (64 - Quantiles.BITS))];
    double highest = Quantiles.EXPONENTIAL[Quantiles.EXPONENTIAL.length - 1];
    return settle((long) (quantile * meanNanos), 0, (long) (highest * meanNanos));
  }

  private double nextDouble() {
    return (next() >>> 11) * 0x1.0p-53;
  }

  private long next() {
    return Mix.at(key, ordinal++);
  }

  /// Reports a draw to the simulator's [ChoiceLog], which may replace its value.
  private long settle(long drawn, long quiet, long highest) {
    return (drawn == quiet ? quietTrack : track).settle(ordinal - 1, drawn, quiet, highest);
  }

  /// A lookup table for sampling the exponential distribution with mean 1. The simulator samples a
  /// delay for every message. Computing a logarithm each time would account for a tenth of the cost
  /// of simulating a message.
  private static final class Quantiles {
    static final int BITS = 12;

    /// Element i is the quantile for the probability (i + 1/2) / 4096.
    static final double[] EXPONENTIAL = new double[1 << BITS];

    static {
      for (int i = 0; i < EXPONENTIAL.length; i++) {
        EXPONENTIAL[i] = -StrictMath.log(1 - (i + 0.5) / EXPONENTIAL.length);
      }
    }

    private Quantiles() {}
  }
}
