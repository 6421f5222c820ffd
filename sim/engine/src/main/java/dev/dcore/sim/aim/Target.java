package dev.dcore.sim.aim;

import dev.dcore.kernel.base.Choice;
import dev.dcore.sim.runtime.Simulation;

/// One fault at one place, and when the run has visited it.
final class Target {
  private static final long SECOND_NANOS = 1_000_000_000;

  final String label;

  /// Has one draw for each visit, which is a surprise if the fault strikes.
  final Choice strikes;

  final Choice random;

  /// From 0 to 1. It orders the targets, differently in each seed.
  private final double lot;

  double weight;
  long visits;

  /// The visits since a fault of this family last struck anywhere.
  long quietVisits;

  private int timesStruck;
  private int strikesInRow;
  private long lastStruckVisit;
  private long lastVisitNanos;
  private long previousVisitNanos;
  private long awaitedNanos;

  Target(Simulation simulation, Place place, AimedFault fault) {
    label = place.id + "/" + fault.toString().replace(' ', '-');
    strikes = simulation.choices("chaos").of("aim").choice(label);
    random = simulation.choices("aim").choice(label);
    lot = random.below(1_000_000) / 1e6;
  }

  void onVisit(long nowNanos, double newWeight) {
    if (visits == 0 || nowNanos / SECOND_NANOS > lastVisitNanos / SECOND_NANOS) {
      awaitedNanos = Math.min(awaitedNanos + Tuning.AWAITED_NANOS, Tuning.AWAITED_NANOS_MAX);
    }
    previousVisitNanos = lastVisitNanos;
    lastVisitNanos = nowNanos;
    weight = newWeight;
    visits++;
    quietVisits++;
  }

  void onStrike() {
    strikesInRow = visits == lastStruckVisit + 1 ? strikesInRow + 1 : 1;
    timesStruck++;
    lastStruckVisit = visits;
  }

  /// Whether this visit follows the target's first strike, and so is probably a retry.
  boolean isFirstRetry() {
    return timesStruck == 1 && visits == lastStruckVisit + 1;
  }

  /// Whether this visit continues a first series of strikes that has hit a retry, and is shorter
  /// than `length`.
  boolean continuesOutage(int length) {
    return strikesInRow == timesStruck
        && strikesInRow > 1
        && strikesInRow < length
        && visits == lastStruckVisit + 1;
  }

  /// Whether the program has passed here unharmed. Each repetition of a fault waits longer.
  boolean hasRecovered() {
    return quietVisits > 1 + (long) timesStruck * timesStruck;
  }

  /// Whether the current visit must be spared for a target that is ahead in the queue, and that the
  /// program will probably reach again.
  boolean yieldsTo(Target other, boolean isHurried) {
    boolean mayWait = !isHurried || visits <= Tuning.HURRIED_VISITS;
    return other.position() < position()
        && (other.lastVisitNanos >= previousVisitNanos
            || (mayWait && lastVisitNanos - other.lastVisitNanos < other.awaitedNanos));
  }

  /// As in stride scheduling, a strike moves a target back, and a light one farther.
  private double position() {
    return (lot + timesStruck) / weight;
  }
}
