package dev.dcore.sim.aim;

import static dev.dcore.sim.aim.AimedFault.Family.ABSENCE;
import static dev.dcore.sim.aim.AimedFault.Family.ERROR;

import dev.dcore.kernel.base.Mix;
import dev.dcore.sim.aim.AimedFault.Family;
import dev.dcore.sim.chaos.FaultChoice.Strength;
import dev.dcore.sim.evidence.Evidence;
import dev.dcore.sim.runtime.Simulation;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which visits to a place meet which fault. A run knows neither the places that are still
/// to come, nor what other seeds have tried. Four rules make up for that:
///
/// - A seed begins with one [Family] of faults, and adds two later. Its [Focus] says which.
/// - A family's [targets][Target] queue in a random order, and it waits for the foremost one. A hot
///   or early place therefore cannot starve a cold or late one.
/// - A first visit may jump the queue, because there may be no second.
/// - Each family has a budget that refills with time, so that the program makes progress.
///
/// A saved or shrunk run bypasses these rules. It lists its faults by place and visit, so removing
/// one does not affect the others.
final class Selection {
  /// When the first families of the focus begin, as fractions of the head start.
  private static final List<Double> STARTS = List.of(0.0, 0.55, 1.0);

  /// For this fraction of the head start, a run is still learning the program's places. Only eager
  /// seeds serve their queues meanwhile, and in a hurry, because the workload may end soon.
  private static final double EARLY_FRACTION = 0.25;

  /// A fraction of 2^64. Its multiples spread evenly, also if only every fifth is used.
  private static final long STEP = 0xB93E_4B8B_8CA8_7F37L;

  /// How many faults a family may be ahead of its rate. Half of them are reserved for first visits.
  private static final double BURST = 4;

  /// The probability that the foremost target is struck at a visit, unless it is very light. If it
  /// were 1, the same visit of a burst would be struck in every seed.
  private static final double VISIT_PROBABILITY = 0.8;

  /// A lost reply shows a bug only if the retry succeeds, so other faults wait this long.
  private static final long RETRY_NANOS = 200_000_000;

  /// A fault that strikes now.
  ///
  /// @param label names the draws for its details
  record Strike(Place place, AimedFault fault, String label) {}

  /// The targets of one family, and its budget.
  private static final class Queue {
    final List<Target> targets = new ArrayList<>();
    long refilledNanos;
  }

  private final Simulation simulation;
  private final Strength strength;
  private final Evidence evidence;
  private final Focus focus;
  private final Map<String, Map<AimedFault, Target>> targets = new TreeMap<>();

  /// Has the families that have had an opportunity to strike.
  private final Map<Family, Queue> queues = new EnumMap<>(Family.class);

  private long retryEndNanos;

  Selection(Simulation simulation, Strength strength, Evidence evidence) {
    this.simulation = simulation;
    this.strength = strength;
    this.evidence = evidence;
    this.focus = Focus.of(simulation.seed());
  }

  boolean hasTargets() {
    return !targets.isEmpty();
  }

  /// Counts an opportunity for the fault, and returns null unless it strikes.
  ///
  /// @param importance usually 1; low if the same fault at another place would show the same bugs
  @Nullable Strike visit(Place place, AimedFault fault, double importance, Injector period) {
    Queue queue = queues.computeIfAbsent(fault.family, _ -> new Queue());
    Target target =
        targets
            .computeIfAbsent(place.id, _ -> new EnumMap<>(AimedFault.class))
            .computeIfAbsent(fault, _ -> new Target(simulation, place, fault));
    target.onVisit(now(), fault.weight * importance);
    if (target.visits == 1) {
      queue.targets.add(target);
      evidence.place(place.name, fault.toString(), false);
    }
    boolean isDue = simulation.log().isRestricted() || isDue(target, fault, queue, period);
    if (!target.strikes.chance(isDue ? 1 : 0)) {
      return null;
    }
    if (fault == AimedFault.LOST_REPLY) {
      retryEndNanos = now() + RETRY_NANOS;
    }
    target.onStrike();
    queue.targets.forEach(each -> each.quietVisits = 0);
    queue.refilledNanos = Math.max(now(), queue.refilledNanos) + fault.family.interval.toNanos();
    evidence.place(place.name, fault.toString(), true);
    return new Strike(place, fault, target.label + "-" + target.visits);
  }

  private boolean isDue(Target target, AimedFault fault, Queue queue, Injector period) {
    Family family = fault.family;
    if (!hasBegun(family, period) || period.isBusy()) {
      return false;
    }
    if (target.isFirstRetry()) {
      return target.random.chance(fault.retryProbability());
    }
    if (now() < retryEndNanos) {
      return false;
    }
    double debt = (queue.refilledNanos - now()) / (family.interval.toNanos() * intensity());
    if (target.visits == 1) {
      return debt < BURST && quantile(target) < firstVisitChance(family, period) * target.weight;
    }
    boolean isEarly = period.headStartElapsed() < EARLY_FRACTION;
    return debt < BURST / 2
        && (focus.isEager() || !isEarly)
        && target.hasRecovered()
        && queue.targets.stream().noneMatch(other -> target.yieldsTo(other, isEarly))
        && target.random.chance(Math.min(VISIT_PROBABILITY, 2 * target.weight));
  }

  /// The chance grows with time, because a late fault keeps the program from fewer places.
  private double firstVisitChance(Family family, Injector period) {
    double elapsed = period.headStartElapsed();
    double atStart = focus.isEager() ? family.eagerChance : family.patientChance;
    return intensity() * Math.max(atStart, Math.min(1, elapsed * elapsed) / 2);
  }

  /// Returns a number from 0 to 1, which consecutive seeds spread evenly over that range. Every 64
  /// turns reshuffle the targets, so that none stays in the shadow of an earlier one.
  private double quantile(Target target) {
    long turn = Focus.turn(simulation.seed());
    return ((Mix.combine(turn >> 6, target.label) + turn * STEP) >>> 11) * 0x1.0p-53;
  }

  private boolean hasBegun(Family family, Injector period) {
    if (focus.isEager() && family == ERROR) {
      return true;
    }
    int rank = 0;
    for (Family each : focus.families()) {
      if (each == family && isPromising(each, period)) {
        break;
      }
      rank += isPromising(each, period) ? 1 : 0;
    }
    return rank < STARTS.size() && period.headStartElapsed() >= STARTS.get(rank);
  }

  /// Whether the family keeps its position in the focus: it has targets, or it is too early to
  /// tell. The absence of a lone process comes last, because no other process can take over.
  private boolean isPromising(Family family, Injector period) {
    if (simulation.processes().size() == 1) {
      return family != ABSENCE && queues.containsKey(family);
    }
    return queues.containsKey(family)
        || (period.headStartElapsed() < EARLY_FRACTION
            && Stream.of(AimedFault.values())
                .anyMatch(it -> it.family == family && period.allows(it)));
  }

  private double intensity() {
    return switch (strength) {
      case NONE -> 0;
      case LIGHT -> 0.3;
      case MIXED -> 1;
      case HEAVY -> 2;
    };
  }

  private long now() {
    return simulation.queue().nowNanos();
  }
}
