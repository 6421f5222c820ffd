package dev.dcore.bench.membership;

/// Published formulas that predict the measurements, for the report's column "theory".
final class Theory {
  private Theory() {}

  /// The number of rounds until a rumor reaches all nodes, if each node pushes it to `fanout`
  /// others per round: `log_{f+1} n + ln n / f`, where f is the fanout reduced by loss. For f = 1,
  /// see B. Pittel, "On spreading a rumor", SIAM Journal on Applied Mathematics 47(1), 1987.
  static double gossipRounds(int nodes, int fanout, double loss) {
    double effectiveFanout = fanout * (1 - loss);
    return Math.log(nodes) / Math.log(1 + effectiveFanout) + Math.log(nodes) / effectiveFanout;
  }

  /// The expected number of periods until a crashed member is first probed, if each member probes
  /// one random target per period: `e / (e - 1)`. The period of the crash counts in full (Das,
  /// Gupta, Motivala, "SWIM", DSN 2002, section 3.1).
  static double swimPeriodsToDetect() {
    return Math.E / (Math.E - 1);
  }

  /// The mean time in seconds from a crash to the first suspicion, if probe targets are random.
  /// Probes reach a member as a Poisson process with a rate of one per period, so the next probe
  /// comes after one period on average. That probe then takes `failSeconds` to time out.
  static double randomMeanSeconds(double periodSeconds, double failSeconds) {
    return periodSeconds + failSeconds;
  }

  /// The mean time in seconds from a crash to the first suspicion, if each member is probed exactly
  /// once per period. Each probe comes from a different member, and each member probes at its own,
  /// uniformly distributed offset within the period. The gap between two probes is therefore one
  /// period plus the difference of two offsets, and has a variance of 1/6. So the mean time from a
  /// crash to the next probe is `(1 + 1/6) / 2` periods.
  static double scheduledMeanSeconds(double periodSeconds, double failSeconds) {
    return periodSeconds * 7 / 12 + failSeconds;
  }

  /// The worst case for the schedule of [#scheduledMeanSeconds]: one probe comes at the start of a
  /// period, and the next probe at the end of the following period.
  static double scheduledMaxSeconds(double periodSeconds, double failSeconds) {
    return 2 * periodSeconds + failSeconds;
  }

  /// The probability that a live member is falsely suspected in a period: `q (1 - p²) (1 - q p⁴)^k
  /// e^q / (e^q - 1)`. Here p is the probability that a message is delivered, k is the number of
  /// relays, and q is the fraction of live members, which is taken as 1 (Gupta, Chandra,
  /// Goldszmidt, "On scalable and efficient distributed failure detectors", PODC 2001, theorem 2;
  /// SWIM, section 3.1).
  static double swimFalseSuspicion(double deliveryProbability, int relays) {
    double directFailure = 1 - deliveryProbability * deliveryProbability;
    double indirectFailure = 1 - Math.pow(deliveryProbability, 4);
    return directFailure * Math.pow(indirectFailure, relays) * swimPeriodsToDetect();
  }
}
