package dev.dcore.sim.aim;

import static dev.dcore.sim.aim.AimedFault.Family.ABSENCE;
import static dev.dcore.sim.aim.AimedFault.Family.ERROR;

import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.sim.aim.AimedFault.Family;
import dev.dcore.sim.chaos.FaultChoice.Strength;
import dev.dcore.sim.monitoring.evidence.Evidence;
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
/// - A seed begins with one [Family] of faults, and adds two later. Its [Tuning] says which.
/// - A family's [targets][Target] queue in a random order, and it waits for the foremost one. A hot
///   or early place therefore cannot starve a cold or late one.
/// - A first visit may jump the queue, because there may be no second.
/// - Each family has a budget that refills with time, so that the program makes progress.
///
/// A saved or shrunk run bypasses these rules. It lists its faults by place and visit, so removing
/// one does not affect the others.
final class Selection {
  /// A fraction of 2^64. Its multiples spread evenly, also if only every fifth is used.
  private static final long STEP = 0xB93E_4B8B_8CA8_7F37L;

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
  private final double intensity;
  private final Evidence evidence;
  private final Tuning tuning;
  private final Map<String, Map<AimedFault, Target>> targets = new TreeMap<>();

  /// Has the families that have had an opportunity to strike.
  private final Map<Family, Queue> queues = new EnumMap<>(Family.class);

  private long retryEndNanos;

  Selection(Simulation simulation, Tuning tuning, Strength strength, Evidence evidence) {
    this.simulation = simulation;
    this.intensity = tuning.intensity(strength);
    this.evidence = evidence;
    this.tuning = tuning;
  }

  boolean hasTargets() {
    return !targets.isEmpty();
  }

  /// Counts an opportunity for the fault, and returns null unless it strikes.
  ///
  /// @param importance multiplies the weight of the fault
  @Nullable Strike visit(Place place, AimedFault fault, double importance, Injector period) {
    Queue queue = queues.computeIfAbsent(fault.family, _ -> new Queue());
    Target target =
        targets
            .computeIfAbsent(place.id, _ -> new EnumMap<>(AimedFault.class))
            .computeIfAbsent(fault, _ -> new Target(simulation, place, fault));
    target.onVisit(now(), Tuning.weight(fault) * importance);
    if (target.visits == 1) {
      queue.targets.add(target);
      evidence.place(place.name, fault.toString(), false);
    }
    boolean isDue = simulation.log().isRestricted() || isDue(target, fault, queue, period);
    if (!target.strikes.chance(isDue ? 1 : 0)) {
      return null;
    }
    if (fault == AimedFault.LOST_REPLY) {
      retryEndNanos = now() + Tuning.RETRY_NANOS;
    }
    target.onStrike();
    queue.targets.forEach(each -> each.quietVisits = 0);
    queue.refilledNanos = Math.max(now(), queue.refilledNanos) + Tuning.intervalNanos(fault.family);
    evidence.place(place.name, fault.toString(), true);
    return new Strike(place, fault, target.label + "-" + target.visits);
  }

  private boolean isDue(Target target, AimedFault fault, Queue queue, Injector period) {
    Family family = fault.family;
    if (!hasBegun(family, period) || period.isBusy()) {
      return false;
    }
    if (target.isFirstRetry()) {
      return target.random.chance(Tuning.retryChance(fault));
    }
    if (fault == AimedFault.LOST_REQUEST && target.continuesOutage(tuning.outageRequests())) {
      return true;
    }
    if (now() < retryEndNanos) {
      return false;
    }
    double debt = (queue.refilledNanos - now()) / (Tuning.intervalNanos(family) * intensity);
    if (target.visits == 1) {
      double chance = intensity * tuning.firstVisitChance(family, period.headStartElapsed());
      return debt < Tuning.BURST && quantile(target) < chance * target.weight;
    }
    boolean isEarly = period.headStartElapsed() < Tuning.EARLY_FRACTION;
    return debt < Tuning.BURST / 2
        && (tuning.isEager() || !isEarly)
        && target.hasRecovered()
        && queue.targets.stream().noneMatch(other -> target.yieldsTo(other, isEarly))
        && target.random.chance(Tuning.visitChance(target.weight));
  }

  /// Returns a number from 0 to 1, which consecutive seeds spread evenly over that range. Every 64
  /// turns reshuffle the targets, so that none stays in the shadow of an earlier one.
  private double quantile(Target target) {
    long turn = tuning.turn();
    return ((Mix.combine(turn >> 6, target.label) + turn * STEP) >>> 11) * 0x1.0p-53;
  }

  private boolean hasBegun(Family family, Injector period) {
    if (tuning.isEager() && family == ERROR) {
      return true;
    }
    int rank = 0;
    for (Family each : tuning.focus()) {
      if (each == family && isPromising(each, period)) {
        break;
      }
      rank += isPromising(each, period) ? 1 : 0;
    }
    return rank < Tuning.STARTS.size() && period.headStartElapsed() >= Tuning.STARTS.get(rank);
  }

  /// Whether the family keeps its position in the focus: it has targets, or it is too early to
  /// tell. The absence of a lone process comes last, because no other process can take over.
  private boolean isPromising(Family family, Injector period) {
    if (simulation.processes().size() == 1) {
      return family != ABSENCE && queues.containsKey(family);
    }
    return queues.containsKey(family)
        || (period.headStartElapsed() < Tuning.EARLY_FRACTION
            && Stream.of(AimedFault.values())
                .anyMatch(it -> it.family == family && period.allows(it)));
  }

  private long now() {
    return simulation.queue().nowNanos();
  }
}
