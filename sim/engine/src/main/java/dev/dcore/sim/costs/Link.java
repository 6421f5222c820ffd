package dev.dcore.sim.costs;

import dev.dcore.kernel.annotations.Internal;
import java.time.Duration;

/// The simulated network link from one region to another. A message takes half of a round trip.
///
/// @param roundTripNanos the mean round-trip time, as `ping` reports it
/// @param jitterNanos how far the mean round-trip time is above the minimum. This extra delay is
///   exponentially distributed
/// @param loss the probability that a message is lost, and has to be retransmitted by TCP
@Internal
public record Link(long roundTripNanos, long jitterNanos, double loss) {
  private static final long ROUND_TRIP_NANOS_MAX = Duration.ofMinutes(1).toNanos();

  public Link {
    if (roundTripNanos < 0 || roundTripNanos > ROUND_TRIP_NANOS_MAX) {
      throw new IllegalArgumentException("a round trip must be between 0 and 60,000 ms");
    }
    if (jitterNanos < 0 || jitterNanos > roundTripNanos) {
      throw new IllegalArgumentException("jitter must be between 0 and the round trip");
    }
    if (!(loss >= 0 && loss < 1)) {
      throw new IllegalArgumentException("loss must be at least 0 and below 1, which is 100 %");
    }
  }

  /// Returns a quantile of the one-way delay.
  ///
  /// @param tailProbability the probability that a message takes longer than the result; above 0,
  ///   and at most 1
  long delayNanos(double tailProbability) {
    long varying = jitterNanos == 0 ? 0 : (long) (-StrictMath.log(tailProbability) * jitterNanos);
    return (roundTripNanos - jitterNanos + varying) / 2;
  }
}
