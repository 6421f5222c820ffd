package dev.dcore.kernel.cluster.swim;

import dev.dcore.kernel.annotations.Internal;
import java.time.Duration;

/// Settings of the `Suspicion` timeout, after which a suspected member is declared dead. Several
/// come from Lifeguard, an extension of SWIM.
///
/// @param multiplier the factor in the minimum timeout, which is `multiplier * log10(n)` protocol
///   periods for n members (Lifeguard's alpha)
/// @param minPeriods the lower bound of the minimum timeout, in periods
/// @param maxFactor how many times longer than the minimum the timeout is while no other member has
///   confirmed the suspicion (Lifeguard's beta)
/// @param confirmations the number of confirmations that reduce the timeout to the minimum
///   (Lifeguard's K); 0 for a fixed timeout
/// @param observers the average number of members that probe a new suspect immediately
/// @param buddy whether every ping to a suspect tells it that it is suspected (Lifeguard's buddy
///   system)
/// @param skeptical whether a node verifies what other members report. If so, it accepts a gossiped
///   death only after it has suspected the member for the minimum timeout, pings suspects before
///   their timeout expires, and ignores confirmations from suspected members
/// @param roundNanos the interval at which timeouts are checked
@Internal
public record SuspicionConfig(
    double multiplier,
    double minPeriods,
    double maxFactor,
    int confirmations,
    int observers,
    boolean buddy,
    boolean skeptical,
    long roundNanos) {
  private static final long ROUND_NANOS = Duration.ofMillis(100).toNanos();

  /// Maximum of `confirmations`. More would only add gossip.
  private static final int CONFIRMATIONS_MAX = 16;

  /// Maximum of `observers`. More would turn each suspicion into a storm of probes.
  private static final int OBSERVERS_MAX = 64;

  /// @throws IllegalArgumentException if a component is out of range
  public SuspicionConfig {
    if (!(multiplier > 0) || !(minPeriods >= 0) || !Double.isFinite(multiplier + minPeriods)) {
      throw new IllegalArgumentException("multiplier must be positive and minPeriods at least 0");
    }
    if (!(maxFactor >= 1) || !Double.isFinite(maxFactor)) {
      throw new IllegalArgumentException("maxFactor must be at least 1");
    }
    if (confirmations < 0 || confirmations > CONFIRMATIONS_MAX) {
      throw new IllegalArgumentException("confirmations must be 0 to 16");
    }
    if (roundNanos <= 0) {
      throw new IllegalArgumentException("roundNanos must be positive");
    }
    if (observers < 0 || observers > OBSERVERS_MAX) {
      throw new IllegalArgumentException("observers must be 0 to 64");
    }
  }

  /// Returns plain SWIM's settings: a fixed timeout of `multiplier` times log10(n) periods.
  public static SuspicionConfig fixed(double multiplier) {
    return new SuspicionConfig(multiplier, 0, 1, 0, 0, false, false, ROUND_NANOS);
  }

  /// Returns a copy that checks the timeouts `factor` times as often.
  SuspicionConfig faster(int factor) {
    return new SuspicionConfig(
        multiplier,
        minPeriods,
        maxFactor,
        confirmations,
        observers,
        buddy,
        skeptical,
        roundNanos / factor);
  }

  /// Returns the minimum timeout.
  public long minNanos(int members, long periodNanos) {
    double scale = Math.max(1.0, StrictMath.log10(Math.max(1, members)));
    return (long) (Math.max(minPeriods, multiplier * scale) * periodNanos);
  }

  /// Returns the number of accusers that can affect the timeout.
  public int accusersMax() {
    return confirmations + 1;
  }
}
