package dev.dcore.kernel.cluster.planning;

import dev.dcore.kernel.annotations.Internal;

/// The predicted detection time, false positives and bandwidth of one SWIM configuration in one
/// cluster.
///
/// ```text
///  crash                           first suspicion    declared dead        all members know
///    |--- period ---|-- timeout, relays --|--- suspicion ---|--- log n rounds ---|
/// ```
///
/// A false positive, or *mistake*, occurs when a live member is declared dead. That takes two
/// failures. First, a probe of the member fails on every path ([ProbeOdds]). Second, gossip fails
/// ([Epidemic#missed]): either the member never learns that it is suspected, or its refutation does
/// not reach some other member before the timeout. A lost refutation has one chance per period of
/// being repaired, because pings and acks carry digests of the member list.
///
/// The formulas add up tail probabilities and assume independent losses. They are accurate to a
/// small factor, and the simulator checks the result.
///
/// @param firstSuspicionNanos the longest time from a crash to the first suspicion
/// @param allKnowNanos the 99th percentile of the time from a crash until all members have declared
///   the member dead
/// @param suspicionsPerDay how often per day a live member is suspected, in the whole cluster
/// @param mistakesPerDay how often per day a live member is declared dead, in the whole cluster
/// @param idleBytesPerSecond each node's outgoing traffic without packet loss, including IP and UDP
///   headers
/// @param bytesPerSecond each node's outgoing traffic at the given loss rate
@Internal
public record Forecast(
    long firstSuspicionNanos,
    long allKnowNanos,
    double suspicionsPerDay,
    double mistakesPerDay,
    double idleBytesPerSecond,
    double bytesPerSecond) {
  static final double SECONDS_PER_DAY = 86_400;
  static final double NANOS_PER_SECOND = 1e9;

  /// Overhead per datagram: the IPv4 and UDP headers, the frame header and the authentication tag.
  private static final int DATAGRAM_BYTES = 28 + 44 + 16;

  /// Combined size of the bodies of a ping and its ack.
  private static final int PING_AND_ACK_BYTES = 70;

  /// The approximate size of a Suspect message, or of an Alive message without tags.
  private static final int RUMOR_BYTES = 60;

  /// Bytes sent for a ping and its ack over TCP, including both handshakes.
  private static final int STREAM_PROBE_BYTES = 700;

  /// Computes the forecast for a cluster of the given size.
  ///
  /// @param loss the probability that a datagram is lost, 0 to 1
  public static Forecast of(Timing timing, int members, double loss) {
    double period = timing.periodNanos() / NANOS_PER_SECOND;
    Epidemic epidemic = new Epidemic(members, timing.fanout(), loss);
    ProbeOdds odds = new ProbeOdds(loss, Math.min(timing.relays(), members - 2), true);
    long untilSuspicionNanos = timing.periodNanos() + timing.timeoutNanos() + timing.relayNanos();
    long spreadNanos = (long) (epidemic.roundsP99() * timing.gossipPeriodNanos());
    double suspicionsPerSecond = members / period * odds.fails();
    double mistakesPerSecond =
        suspicionsPerSecond * falseDeathProbability(timing, members, loss, epidemic, odds.fails());
    double idle = (2 * DATAGRAM_BYTES + PING_AND_ACK_BYTES) / period;
    // When a direct ping fails, the indirect pings and the TCP ping add traffic.
    double escalation =
        odds.directFails()
            * (timing.relays() * (4 * DATAGRAM_BYTES + 2 * PING_AND_ACK_BYTES) + STREAM_PROBE_BYTES)
            / period;
    // Each false suspicion causes two rumors: the suspicion and its refutation.
    double rumors = suspicionsPerSecond * 2 * timing.sends() * (DATAGRAM_BYTES + RUMOR_BYTES);
    return new Forecast(
        untilSuspicionNanos,
        untilSuspicionNanos + timing.suspicionMinNanos() + spreadNanos,
        suspicionsPerSecond * SECONDS_PER_DAY,
        mistakesPerSecond * SECONDS_PER_DAY,
        idle,
        idle + escalation + rumors);
  }

  /// Returns the shortest suspicion timeout that allows a refutation: the accusation must reach the
  /// suspect, and the refutation must reach all members.
  static long refutableNanos(Timing timing, int members, double loss) {
    Epidemic epidemic = new Epidemic(members, timing.fanout(), loss);
    return (long) (2 * epidemic.roundsP99() * timing.gossipPeriodNanos());
  }

  /// Returns the probability that a suspected live member is declared dead.
  private static double falseDeathProbability(
      Timing timing, int members, double loss, Epidemic epidemic, double probeFails) {
    double missed = epidemic.missed(timing.sends());
    int observers = Math.min(timing.observers(), Math.max(0, members - 2));
    double suspectUnaware = missed * StrictMath.pow(loss, observers);
    // A repair needs both a ping and its ack to arrive.
    double unrepaired = 1 - (1 - loss) * (1 - loss);
    long refutable = refutableNanos(timing, members, loss);
    // Confirmations shorten the timeout, so weigh each possible number of them by its probability.
    double sum = 0;
    for (int confirmed = 0; confirmed <= observers; confirmed++) {
      long slackNanos = timing.suspicionNanos(confirmed) - refutable;
      double repairs = StrictMath.floor((double) slackNanos / timing.periodNanos());
      double refutationMissed =
          slackNanos < 0 ? 1 : members * missed * StrictMath.pow(unrepaired, repairs);
      sum +=
          binomial(observers, confirmed, probeFails)
              * Math.min(1, suspectUnaware + refutationMissed);
    }
    return sum;
  }

  /// Returns the probability of exactly `hits` successes in `trials`.
  static double binomial(int trials, int hits, double probability) {
    double ways = 1;
    for (int i = 0; i < hits; i++) {
      ways = ways * (trials - i) / (i + 1);
    }
    return ways
        * StrictMath.pow(probability, hits)
        * StrictMath.pow(1 - probability, trials - hits);
  }
}
