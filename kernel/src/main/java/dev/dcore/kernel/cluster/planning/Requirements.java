package dev.dcore.kernel.cluster.planning;

import dev.dcore.kernel.annotations.Internal;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// An operator's requirements for SWIM's failure detection. [#plan] computes a [Forecast] for each
/// configuration in a grid. Of those that meet the requirements, it picks the one that uses the
/// least bandwidth.
///
/// @param members the size of the cluster
/// @param detectWithinNanos the time allowed from a member's crash until all others declare it
///   dead, at the 99th percentile
/// @param mistakesPerDay how often per day a live member may be wrongly declared dead, counted over
///   the whole cluster
/// @param loss the probability that a datagram is lost, 0 to 1
@Internal
public record Requirements(
    int members, long detectWithinNanos, double mistakesPerDay, double loss) {
  /// The protocol periods of the grid, cheapest first.
  private static final double[] PERIODS_SECONDS = {
    10, 7, 5, 4, 3, 2.5, 2, 1.5, 1.25, 1, 0.8, 0.6, 0.5, 0.4, 0.3, 0.2
  };

  /// The values that the grid tries for the number of indirect pings.
  private static final int[] RELAYS = {3, 4, 6};

  /// The values that the grid tries for how often each membership update is gossiped.
  private static final int[] SENDS = {12, 16, 20};

  private static final int FANOUT = 3;
  private static final int OBSERVERS = 6;
  private static final int CONFIRMATIONS = 3;

  /// The ratio of the longest suspicion timeout to the shortest (Lifeguard's beta).
  private static final int SUSPICION_FACTOR = 6;

  /// Maximum ping timeout. It exceeds a round trip around the world.
  private static final long TIMEOUT_MAX_NANOS = Duration.ofMillis(300).toNanos();

  /// Minimum ping timeout. With less, a garbage collection pause would look like a lost datagram.
  private static final long TIMEOUT_MIN_NANOS = Duration.ofMillis(50).toNanos();

  private static final long GOSSIP_MAX_NANOS = Duration.ofMillis(100).toNanos();
  private static final long GOSSIP_MIN_NANOS = Duration.ofMillis(20).toNanos();

  /// Above this loss, datagrams are unusable.
  private static final double LOSS_MAX = 0.5;

  /// If the requirements cannot be met, the requested detection time is repeatedly multiplied by
  /// this factor until they can. The error message suggests the result.
  private static final double SUGGESTION_STEP = 1.1;

  private static final int SUGGESTION_STEPS_MAX = 60;

  /// A configuration and its forecast.
  public record Plan(Timing timing, Forecast forecast) {}

  /// Thrown when the requirements cannot be met.
  public static final class Refused extends Exception {
    private static final long serialVersionUID = 1L;

    Refused(String message) {
      super(message);
    }
  }

  /// @throws IllegalArgumentException if a component is out of range
  public Requirements {
    if (members < 2 || members > 100_000) {
      throw new IllegalArgumentException("the cluster must have 2 to 100000 nodes, not " + members);
    }
    if (detectWithinNanos <= 0) {
      throw new IllegalArgumentException("the detection time must be positive");
    }
    if (!(mistakesPerDay > 0)) {
      throw new IllegalArgumentException(
          "no configuration can promise zero mistakes: allow a few, such as 0.001 a day");
    }
    if (!(loss >= 0 && loss <= LOSS_MAX)) {
      throw new IllegalArgumentException("the loss must be between 0% and 50%");
    }
  }

  /// Returns the cheapest plan that meets the requirements.
  ///
  /// @throws Refused if there is none; the message suggests what to relax
  public Plan plan() throws Refused {
    Plan plan = cheapest();
    if (plan != null) {
      return plan;
    }
    throw new Refused(
        String.format(
            Locale.ROOT,
            "%d nodes that lose %s of their datagrams cannot detect every crash within %s "
                + "at %s mistakes a day: %s",
            members,
            percent(loss),
            time(detectWithinNanos),
            number(mistakesPerDay),
            suggestion()));
  }

  private @Nullable Plan cheapest() {
    Plan best = null;
    for (double seconds : PERIODS_SECONDS) {
      for (int relays : RELAYS) {
        for (int sends : SENDS) {
          Plan plan = candidate((long) (seconds * Forecast.NANOS_PER_SECOND), relays, sends);
          if (plan != null
              && plan.forecast.mistakesPerDay() <= mistakesPerDay
              && (best == null
                  || plan.forecast.bytesPerSecond() < best.forecast.bytesPerSecond())) {
            best = plan;
          }
        }
      }
    }
    return best;
  }

  /// Builds a plan whose suspicion timeout is as long as the required detection time allows.
  /// Returns null if even that timeout gives a live member too little time to refute a suspicion.
  private @Nullable Plan candidate(long periodNanos, int relays, int sends) {
    long timeout = Math.clamp(3 * periodNanos / 10, TIMEOUT_MIN_NANOS, TIMEOUT_MAX_NANOS);
    long gossip = Math.clamp(periodNanos / 10, GOSSIP_MIN_NANOS, GOSSIP_MAX_NANOS);
    // Forecast with a negligible suspicion timeout first, to see how much time is left for it.
    Timing timing = timing(periodNanos, timeout, relays, 1, gossip, sends);
    long suspicion = detectWithinNanos - Forecast.of(timing, members, loss).allKnowNanos();
    if (suspicion < Forecast.refutableNanos(timing, members, loss)) {
      return null;
    }
    timing = timing(periodNanos, timeout, relays, suspicion, gossip, sends);
    return new Plan(timing, Forecast.of(timing, members, loss));
  }

  private static Timing timing(
      long period, long timeout, int relays, long suspicion, long gossip, int sends) {
    return new Timing(
        period,
        timeout,
        timeout,
        relays,
        suspicion,
        SUSPICION_FACTOR * suspicion,
        CONFIRMATIONS,
        OBSERVERS,
        gossip,
        FANOUT,
        sends);
  }

  private String suggestion() {
    double within = detectWithinNanos;
    for (int i = 0; i < SUGGESTION_STEPS_MAX; i++) {
      within *= SUGGESTION_STEP;
      long suggested = roundUpToTwoDigits((long) within);
      if (new Requirements(members, suggested, mistakesPerDay, loss).cheapest() != null) {
        return "allow " + time(suggested) + ", or more mistakes";
      }
    }
    return "allow more mistakes";
  }

  /// Rounds up to two significant digits, so that the printed time is the one that was checked.
  private static long roundUpToTwoDigits(long nanos) {
    long unit = 1;
    while (nanos / unit >= 100) {
      unit *= 10;
    }
    return Math.ceilDiv(nanos, unit) * unit;
  }

  private static String time(long nanos) {
    double seconds = nanos / Forecast.NANOS_PER_SECOND;
    return seconds < 1 ? number(seconds * 1_000) + " ms" : number(seconds) + " s";
  }

  private static String percent(double fraction) {
    return number(fraction * 100) + "%";
  }

  /// Formats a number without trailing zeros.
  private static String number(double value) {
    String text = String.format(Locale.ROOT, "%.6f", value);
    return text.replaceFirst("0+$", "").replaceFirst("\\.$", "");
  }
}
