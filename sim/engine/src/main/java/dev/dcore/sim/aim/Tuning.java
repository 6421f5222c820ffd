package dev.dcore.sim.aim;

import static dev.dcore.sim.aim.AimedFault.Family.ABSENCE;
import static dev.dcore.sim.aim.AimedFault.Family.CRASH;
import static dev.dcore.sim.aim.AimedFault.Family.DELAY;
import static dev.dcore.sim.aim.AimedFault.Family.ERROR;
import static dev.dcore.sim.aim.AimedFault.Family.STALL;

import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.sim.aim.AimedFault.Family;
import dev.dcore.sim.chaos.FaultChoice.Strength;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// All numbers that decide where, when and for how long the aimed faults of one seed strike.
///
/// @param turn the seed's position among those that aim
/// @param isEager whether faults strike early and often, with errors throughout. That suits a short
///   workload. The other seeds are *patient*: they let the program reach its late places
/// @param focus all families, in the order of preference
record Tuning(long turn, boolean isEager, List<Family> focus) {
  /// The bounds of a duration, which is log-uniform because the program's timeouts are unknown.
  record Range(long millisMin, long millisMax) {}

  /// What a fault at a request depends on.
  ///
  /// @param isMinorStatement whether it is a database's statement that leads to no commit
  /// @param isConcurrent whether it has been sent on several connections that were open together
  record Call(
      boolean isMinorStatement,
      boolean isRead,
      boolean isHttp,
      boolean isConcurrent,
      boolean isFromTest) {}

  /// A cycle of 20 seeds has each entry once. Delays and absences lead most often, because a run
  /// has time for only a few.
  private static final List<Tuning> CYCLE =
      List.of(
          patient(DELAY, ABSENCE),
          eager(CRASH, STALL),
          eager(STALL, DELAY),
          patient(ABSENCE, CRASH),
          patient(DELAY, STALL),
          patient(CRASH, ERROR),
          eager(DELAY, CRASH),
          patient(ABSENCE, DELAY),
          patient(DELAY, ABSENCE),
          eager(CRASH, DELAY),
          eager(ERROR, STALL),
          patient(ABSENCE, ERROR),
          patient(DELAY, ABSENCE),
          patient(CRASH, STALL),
          eager(ABSENCE, CRASH));

  // ------------------------------------------------------------------------------------------ when

  /// The *head start* belongs to the aimed faults. It is this part of a period of faults.
  static final double HEAD_START_FRACTION = 2.0 / 3;

  static final long HEAD_START_NANOS_MAX = Duration.ofSeconds(20).toNanos();

  /// When the first families of the focus begin, as fractions of the head start.
  static final List<Double> STARTS = List.of(0.0, 0.55, 1.0);

  /// For this fraction of the head start, a run is still learning the program's places. Only eager
  /// seeds serve their queues meanwhile, and in a hurry, because the workload may end soon.
  static final double EARLY_FRACTION = 0.25;

  /// How many faults a family may be ahead of its rate. Half of them are reserved for first visits.
  static final double BURST = 4;

  /// A lost reply shows a bug only if the retry succeeds, so other faults wait this long.
  static final long RETRY_NANOS = Duration.ofMillis(200).toNanos();

  /// How long other targets wait for one, for each second in which it was visited. A step of the
  /// startup is soon forgotten, but regular work is awaited while the program is stuck.
  static final long AWAITED_NANOS = Duration.ofSeconds(3).toNanos();

  static final long AWAITED_NANOS_MAX = Duration.ofSeconds(12).toNanos();

  /// After this many visits, a target in a hurry waits only for those that are visited as often.
  static final int HURRIED_VISITS = 5;

  // -------------------------------------------------------------------------------------- how long

  /// A supervisor's quick restart. Random crashes provide the long outages.
  static final Range DOWNTIME = new Range(300, 1_500);

  /// TCP retransmits after 1.4, 3 or 6.2 seconds. After a longer delay, most callers have given up,
  /// as they do when a reply stalls.
  static final Range LATENESS = new Range(1_100, 4_000);

  static final long LIGHT_NANOS_MAX = Duration.ofSeconds(3).toNanos();

  /// Long enough for one sync to complete.
  static final long FAILED_SYNC_NANOS = Duration.ofMillis(50).toNanos();

  private static final double MINOR = 0.15;

  /// Every fourth seed has only random faults.
  static boolean aimsIn(long seed) {
    return Math.floorMod(seed, 4) != 1;
  }

  static Tuning of(long seed) {
    long position = seed - Math.floorDiv(seed + 2, 4);
    // Three seeds in a row have the three preemption strategies. They trade turns in each cycle, so
    // that every entry meets every strategy.
    long cycle = Math.floorDiv(position, CYCLE.size());
    long turn = position - Math.floorMod(position, 3) + Math.floorMod(position + cycle, 3);
    Tuning entry = CYCLE.get(Math.floorMod(turn, CYCLE.size()));
    return new Tuning(turn, entry.isEager, entry.focus);
  }

  private static Tuning eager(Family first, Family second) {
    return new Tuning(0, true, startingWith(first, second));
  }

  private static Tuning patient(Family first, Family second) {
    return new Tuning(0, false, startingWith(first, second));
  }

  private static List<Family> startingWith(Family first, Family second) {
    return Stream.of(first, second, ABSENCE, CRASH, ERROR, STALL, DELAY).distinct().toList();
  }

  /// In eager seeds, an absence outlasts common timeouts. In patient seeds, it outlasts common
  /// leases of 10, 15 or 30 seconds.
  Range absence() {
    return isEager ? new Range(3_000, 12_000) : new Range(12_000, 45_000);
  }

  /// How often a random fault that stops the program, but has no aimed form, gives way.
  double skipProbability() {
    return isEager ? 0.5 : 1;
  }

  /// How often a crash of a machine with files is a power loss.
  double powerLossProbability() {
    return drawn("power-loss", 0.4, 0.9);
  }

  /// How many requests in a row are lost at one place, once a retry has been lost too. A long
  /// series exhausts retries, and opens circuit breakers.
  int outageRequests() {
    return (int) drawn("outage", 2, 16);
  }

  /// Draws a constant of this seed, log-uniformly, so that no single value is fitted to the
  /// programs that served for tuning.
  private double drawn(String name, double min, double max) {
    return min * StrictMath.pow(max / min, (Mix.combine(turn, name) >>> 11) * 0x1.0p-53);
  }

  /// Multiplies all rates.
  double intensity(Strength strength) {
    return drawn("intensity", 0.75, 1.5)
        * switch (strength) {
          case NONE -> 0;
          case LIGHT -> 0.3;
          case MIXED -> 1;
          case HEAVY -> 2;
        };
  }

  /// In the long run, one fault of the family strikes in this time.
  static long intervalNanos(Family family) {
    return Duration.ofMillis(
            switch (family) {
              case ERROR -> 700;
              case DELAY, STALL -> 2_000;
              case CRASH -> 5_000;
              case ABSENCE -> 8_000;
            })
        .toNanos();
  }

  /// The chance of striking a first visit. Early on, it is low for faults that hold the program up,
  /// because the first place would otherwise take all the time. It then grows, because a late fault
  /// keeps the program from fewer places.
  double firstVisitChance(Family family, double headStartElapsed) {
    double atStart =
        switch (family) {
          case ERROR -> isEager ? 1 : 0.5;
          case DELAY -> isEager ? 0.3 : 0.08;
          case STALL -> isEager ? 0.4 : 0;
          case CRASH -> isEager ? 0.45 : 0.2;
          case ABSENCE -> isEager ? 0.15 : 0;
        };
    return Math.max(atStart, Math.min(1, headStartElapsed * headStartElapsed) / 2);
  }

  /// The chance that the foremost target is struck at a later visit. If it were 1, the same visit
  /// of a burst would be struck in every seed.
  static double visitChance(double weight) {
    return Math.min(0.8, 2 * weight);
  }

  /// The chance that the fault also strikes the retry. A lost request matters most if the retry
  /// fails too, and a lost reply if the retry succeeds.
  static double retryChance(AimedFault fault) {
    return switch (fault) {
      case LOST_REQUEST -> 0.7;
      case LOST_REPLY -> 0.2;
      default -> 0;
    };
  }

  /// The fault's relative frequency within its family. Faults that leave the caller in doubt about
  /// an effect come first.
  static double weight(AimedFault fault) {
    return switch (fault) {
      case LOST_REQUEST -> 0.2;
      case PARTITION -> 0.3;
      case CRASH_BEFORE -> 0.4;
      case SERVER_CRASH_AFTER -> 0.5;
      case LATE_REPLY -> 0.7;
      case SERVER_CRASH_HALFWAY -> 2;
      default -> 1;
    };
  }

  /// Multiplies the weight at a request. It is low if the same fault at another place would show
  /// the same bugs.
  static double importance(AimedFault fault, Call call) {
    if (call.isMinorStatement) {
      // Delaying a transaction's commit does all that delaying one of its statements does.
      return fault.family == DELAY ? MINOR / 5 : MINOR;
    }
    return switch (fault) {
      // What a caller has read goes stale while it waits, but a late read is still correct.
      case LATE_REPLY, PAUSE_AFTER -> call.isRead ? 5 : 0.7;
      case PAUSE_BEFORE -> call.isRead ? MINOR : 1;
      // A late request matters most if another can overtake it.
      case LATE_REQUEST -> call.isRead ? MINOR : call.isConcurrent ? 2 : 0.4;
      // The processes hardly notice what happens to the test's connections.
      case LOST_REQUEST, LOST_REPLY -> call.isFromTest ? 0.4 : 1;
      // HTTP libraries notice a truncated reply.
      case SERVER_CRASH_HALFWAY -> call.isHttp ? MINOR : 1;
      default -> 1;
    };
  }
}
