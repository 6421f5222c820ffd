package dev.dcore.sim.chaos;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;

/// The parameters from which a [FaultSchedule] randomly generates the faults of a run. Time is
/// divided into *slots*, and at most one fault starts in each slot. The density and the maximum
/// duration together make up the plan's *strength*.
///
/// @param beginNanos when the first slot starts
/// @param endNanos when all faults end
/// @param slotNanos the length of a slot
/// @param durationMaxNanos the longest duration of a fault
/// @param density the probability that a slot has a fault
/// @param staysDown the probability that a crashed node never restarts
/// @param possible the kinds of fault to list in the run's report, even if they did not occur
/// @param kinds the kinds of fault that can occur in this run
@Internal
public record FaultPlan(
    long beginNanos,
    long endNanos,
    long slotNanos,
    long durationMaxNanos,
    double density,
    double staysDown,
    List<FaultKind> possible,
    List<FaultKind> kinds) {
  private static final long SECOND_NANOS = 1_000_000_000;

  /// The kinds that a [FaultSchedule] injects unasked. Most others need a process with simulated
  /// sockets.
  public static final List<FaultKind> OF_NODES =
      List.copyOf(EnumSet.range(FaultKind.CRASH, FaultKind.DISK_FULL));

  /// The kinds that only a protocol's cluster supports.
  public static final List<FaultKind> OF_CHURN =
      List.of(FaultKind.PERMANENT_CRASH, FaultKind.DISK_LOSS, FaultKind.LATE_JOIN);

  /// The kinds that are injected only if a user names them.
  public static final List<FaultKind> ON_REQUEST =
      Stream.concat(Stream.of(FaultKind.STARVATION), OF_CHURN.stream()).toList();

  /// Faults that a cluster's membership must survive.
  public static final List<FaultKind> OF_MEMBERSHIP =
      List.of(
          FaultKind.CRASH,
          FaultKind.POWER_LOSS,
          FaultKind.PAUSE,
          FaultKind.SUSPEND,
          FaultKind.CLOCK_DRIFT,
          FaultKind.SLOW_PROCESS,
          FaultKind.LEAVE,
          FaultKind.PARTITION,
          FaultKind.ONE_WAY_CUT,
          FaultKind.DEAF_OR_MUTE,
          FaultKind.LOSS,
          FaultKind.DUPLICATION,
          FaultKind.REORDERING,
          FaultKind.SLOW_NETWORK,
          FaultKind.DISK_ERRORS);

  /// Faults that Raft replicas must survive. Unreadable disks and silent corruption are not
  /// included.
  public static final List<FaultKind> OF_CONSENSUS =
      List.of(
          FaultKind.CRASH,
          FaultKind.POWER_LOSS,
          FaultKind.POWER_LOSS_OF_ALL,
          FaultKind.PAUSE,
          FaultKind.SUSPEND,
          FaultKind.CLOCK_DRIFT,
          FaultKind.SLOW_PROCESS,
          FaultKind.LEAVE,
          FaultKind.PARTITION,
          FaultKind.ONE_WAY_CUT,
          FaultKind.DEAF_OR_MUTE,
          FaultKind.LOSS,
          FaultKind.DUPLICATION,
          FaultKind.REORDERING,
          FaultKind.SLOW_NETWORK,
          FaultKind.DISK_STALLS,
          FaultKind.DISK_FAILURES,
          FaultKind.DISK_FULL);

  public FaultPlan {
    possible = List.copyOf(possible);
    kinds = List.copyOf(kinds);
  }

  /// Returns a plan of [#OF_MEMBERSHIP] faults, dense enough that each kind occurs several times in
  /// 50 seeds.
  public static FaultPlan over(long beginNanos, long endNanos) {
    return new FaultPlan(
        beginNanos,
        endNanos,
        Duration.ofSeconds(4).toNanos(),
        Duration.ofSeconds(25).toNanos(),
        0.8,
        0.15,
        OF_MEMBERSHIP,
        OF_MEMBERSHIP);
  }

  /// Returns a plan of [#OF_CONSENSUS] faults, for a run of about half a minute. The faults'
  /// durations and the gaps between them are comparable to an election, which takes a second or
  /// two. Every crashed node restarts.
  public static FaultPlan ofConsensus(long beginNanos, long endNanos) {
    return new FaultPlan(
        beginNanos,
        endNanos,
        Duration.ofMillis(1_500).toNanos(),
        Duration.ofSeconds(6).toNanos(),
        0.7,
        0,
        OF_CONSENSUS,
        OF_CONSENSUS);
  }

  /// Returns a copy in which every crashed node restarts.
  public FaultPlan returning() {
    return new FaultPlan(
        beginNanos, endNanos, slotNanos, durationMaxNanos, density, 0, possible, kinds);
  }

  /// Returns a copy with a random subset of the fault kinds and a random strength. One kind of
  /// fault often masks another. Runs that concentrate on a few kinds therefore find bugs that an
  /// even mix would miss (Groce et al., "Swarm testing", ISSTA 2012).
  ///
  /// @param choices the run's source of randomness
  public FaultPlan swarm(Choices choices) {
    Choice included = choices.choice("included");
    List<FaultKind> subset = new ArrayList<>();
    for (FaultKind kind : kinds) {
      if (included.chance(0.5)) {
        subset.add(kind);
      }
    }
    return with(subset).withRandomStrength(choices);
  }

  /// Returns a copy with a random density and maximum duration, and the same kinds.
  FaultPlan withRandomStrength(Choices choices) {
    long seconds = choices.choice("duration-max-seconds").between(3, secondsMax());
    return withStrength(choices.choice("density-percent").between(20, 100), seconds);
  }

  /// Returns the largest value, in seconds, that a random strength may pick as the maximum fault
  /// duration. It is 1.6 times this plan's own maximum, and at least 3.
  long secondsMax() {
    return Math.max(3, durationMaxNanos * 8 / 5 / SECOND_NANOS);
  }

  /// Returns a copy that injects only these kinds.
  FaultPlan with(List<FaultKind> enabledKinds) {
    return new FaultPlan(
        beginNanos,
        endNanos,
        slotNanos,
        durationMaxNanos,
        enabledKinds.isEmpty() ? 0 : density,
        staysDown,
        possible,
        enabledKinds);
  }

  /// Returns a copy with another strength.
  ///
  /// @param percent the percentage of slots that have a fault
  /// @param seconds the longest duration of a fault
  FaultPlan withStrength(long percent, long seconds) {
    return new FaultPlan(
        beginNanos,
        endNanos,
        slotNanos,
        Duration.ofSeconds(seconds).toNanos(),
        kinds.isEmpty() ? 0 : percent / 100.0,
        staysDown,
        possible,
        kinds);
  }
}
