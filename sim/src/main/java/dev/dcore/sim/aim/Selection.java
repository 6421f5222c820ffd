package dev.dcore.sim.aim;

import static dev.dcore.sim.aim.AimedFault.Family.ABSENCE;
import static dev.dcore.sim.aim.AimedFault.Family.CRASH;
import static dev.dcore.sim.aim.AimedFault.Family.DELAY;
import static dev.dcore.sim.aim.AimedFault.Family.ERROR;
import static dev.dcore.sim.aim.AimedFault.Family.STALL;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Mix;
import dev.dcore.sim.aim.AimedFault.Family;
import dev.dcore.sim.chaos.FaultChoice.Strength;
import dev.dcore.sim.evidence.Evidence;
import dev.dcore.sim.runtime.Simulation;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which visits to a place meet which fault. A run knows neither the places that are still
/// to come, nor what other seeds have tried. Four rules make up for that:
///
/// - A seed concentrates on two [families][Family] of faults, and consecutive seeds take turns.
/// - A first visit has a high chance, because there may be no second.
/// - Apart from that, each fault is due at one later visit to each place, and then ever more
///   rarely. A hot place therefore gets little more than a cold one.
/// - Each family has a budget that refills with time, so that the program makes progress. Part of
///   it is reserved for places that it has not struck yet.
///
/// A saved or shrunk run bypasses these rules. It lists its faults by place and visit, so removing
/// one does not affect the others.
final class Selection {
  /// A seed takes the first two families of its row that can affect the program. The number of rows
  /// is coprime to that of the preemption strategies, so 20 seeds have every combination.
  private static final List<List<Family>> PREFERENCES =
      List.of(
          List.of(CRASH, ERROR, ABSENCE, STALL, DELAY),
          List.of(DELAY, ERROR, ABSENCE, CRASH, STALL),
          List.of(CRASH, ABSENCE, ERROR, DELAY, STALL),
          List.of(DELAY, STALL, ERROR, CRASH, ABSENCE),
          List.of(STALL, ABSENCE, CRASH, ERROR, DELAY));

  /// How much attention the first and the second family get, unless that is [Family#ERROR].
  private static final List<Double> SHARES = List.of(1.0, 0.7);

  /// Errors cost no time, so every seed has some.
  private static final double MINOR_ERROR_SHARE = 0.7;

  /// Fractions of 2^64. Their multiples spread evenly, also if only every fifth is used.
  private static final long FIRST_VISIT_STEP = 0xB93E_4B8B_8CA8_7F37L;

  private static final long LATER_VISIT_STEP = 0x4868_6147_FD8C_2835L;

  /// The later visit is one of at least this many, so that some state has built up.
  private static final int VISITS_MIN = 5;

  /// After a strike, the same fault waits this many times longer at that place.
  private static final int BACKOFF = 4;

  /// How many faults a family may be ahead of its rate, at a place that it has not struck yet.
  /// Other places get one less, and a fault that repeats itself gets one.
  private static final int BURST = 4;

  /// The probability that an error also strikes the next visit, which is often the retry.
  private static final double RETRY_PROBABILITY = 0.2;

  /// A lost reply shows a bug only if the retry succeeds. For this long, no other fault strikes its
  /// place, and no minor fault strikes anywhere.
  private static final long RETRY_NANOS = 200_000_000;

  /// A fault that strikes now.
  ///
  /// @param label names the draws for its details
  record Strike(Place place, AimedFault fault, String label) {}

  /// One fault at one place.
  private final class Target {
    final String label;

    /// Has one draw for each visit, which is a surprise if the fault strikes.
    final Choice strikes;

    final Choice random;
    double weight;
    long visits;
    long lastStruckVisit;
    int timesStruck;

    Target(Place place, AimedFault fault) {
      label = place.id + "/" + fault.toString().replace(' ', '-');
      strikes = simulation.choices("chaos").of("aim").choice(label);
      random = simulation.choices("aim").choice(label);
    }

    /// Returns a number from 0 to 1, which consecutive seeds spread evenly over that range.
    double quantile(long step) {
      return ((Mix.combine(step, label) + turn * step) >>> 11) * 0x1.0p-53;
    }
  }

  /// The state of one family.
  private static final class Budget {
    final Set<String> struckPlaces = new TreeSet<>();

    /// The total weight of the targets that have been visited again, and so compete for visits.
    double weight;

    long refilledNanos;
  }

  private final Simulation simulation;
  private final Strength strength;
  private final Evidence evidence;

  /// The seed's position among those that aim.
  private final long turn;

  /// Whether later visits are also spread over time. Otherwise hot places come first, which suits a
  /// workload that ends long before the faults do.
  private final boolean isPaced;

  private final Map<String, Map<AimedFault, Target>> targets = new TreeMap<>();

  /// Has the families that have had an opportunity to strike.
  private final Map<Family, Budget> budgets = new EnumMap<>(Family.class);

  private @Nullable Place retriedPlace;
  private long retryEndNanos;

  Selection(Simulation simulation, Strength strength, Evidence evidence) {
    this.simulation = simulation;
    this.strength = strength;
    this.evidence = evidence;
    this.turn = simulation.seed() - Math.floorDiv(simulation.seed() + 2, 4);
    this.isPaced = turn % 2 == 0;
  }

  /// Every fourth seed has only random faults.
  static boolean aims(long seed) {
    return Math.floorMod(seed, 4) != 1;
  }

  boolean hasTargets() {
    return !targets.isEmpty();
  }

  /// Counts an opportunity for the fault, and returns null unless it strikes.
  ///
  /// @param importance usually 1; low if the same fault at another place would show the same bugs
  @Nullable Strike visit(Place place, AimedFault fault, double importance, Injector period) {
    Budget budget = budgets.computeIfAbsent(fault.family, _ -> new Budget());
    Target target =
        targets
            .computeIfAbsent(place.id, _ -> new EnumMap<>(AimedFault.class))
            .computeIfAbsent(fault, _ -> new Target(place, fault));
    target.visits++;
    if (target.visits == 1) {
      evidence.place(place.name, fault.toString(), false);
    }
    double weight = fault.weight * importance;
    if (target.visits > 1) {
      budget.weight += weight - (target.visits == 2 ? 0 : target.weight);
    }
    target.weight = weight;
    boolean isDue = simulation.log().isRestricted() || isDue(place, fault, target, budget, period);
    if (!target.strikes.chance(isDue ? 1 : 0)) {
      return null;
    }
    if (fault == AimedFault.LOST_REPLY) {
      retriedPlace = place;
      retryEndNanos = now() + RETRY_NANOS;
    }
    target.timesStruck++;
    target.lastStruckVisit = target.visits;
    budget.struckPlaces.add(place.id);
    budget.refilledNanos = Math.max(now(), budget.refilledNanos) + fault.family.interval.toNanos();
    evidence.place(place.name, fault.toString(), true);
    return new Strike(place, fault, target.label + "-" + target.visits);
  }

  private boolean isDue(
      Place place, AimedFault fault, Target target, Budget budget, Injector period) {
    Family family = fault.family;
    double share = share(family, period) * intensity();
    if (share == 0 || period.isBusy(family)) {
      return false;
    }
    long waited = target.visits - Math.max(1, target.lastStruckVisit);
    if (family == ERROR && target.timesStruck == 1 && waited == 1) {
      return target.random.chance(RETRY_PROBABILITY);
    }
    if (now() < retryEndNanos && (place.equals(retriedPlace) || target.weight < 1)) {
      return false;
    }
    double debt =
        Math.max(0, budget.refilledNanos - now()) / (family.interval.toNanos() * intensity());
    if (target.visits == 1) {
      double chance =
          Math.min(1, share * target.weight) * family.firstVisitShare * (isPaced ? 0.5 : 1);
      return target.quantile(FIRST_VISIT_STEP) < chance / StrictMath.pow(2, Math.max(0, debt - 1));
    }
    // With this window, about one fault strikes in each pass through the program's places.
    double window = Math.max(VISITS_MIN, budget.weight) / (share * target.weight);
    double quantile = target.quantile(LATER_VISIT_STEP);
    double dueAfter =
        target.timesStruck == 0
            ? window * quantile
            : window * (0.5 + quantile) * StrictMath.pow(BACKOFF, target.timesStruck - 1);
    int burst =
        target.timesStruck > 0 ? 1 : budget.struckPlaces.contains(place.id) ? BURST - 1 : BURST;
    if (waited < dueAfter
        || debt >= burst
        || (isPaced
            && family != ERROR
            && period.headStartElapsed() < Math.min(1, quantile / target.weight))) {
      return false;
    }
    // An overdue fault would otherwise always strike the first visit of a burst.
    return waited < dueAfter + 1 || target.random.chance(0.5);
  }

  private double share(Family family, Injector period) {
    int rank = 0;
    for (Family each : PREFERENCES.get(Math.floorMod(turn, PREFERENCES.size()))) {
      if (each == family) {
        break;
      }
      rank += budgets.containsKey(each) || mayStillCome(each, period) ? 1 : 0;
    }
    if (family == ERROR) {
      return rank < SHARES.size() ? 1 : MINOR_ERROR_SHARE;
    }
    boolean waitsForFirst = rank > 0 && isPaced && period.headStartElapsed() < 0.5;
    return rank < SHARES.size() && !waitsForFirst ? SHARES.get(rank) : 0;
  }

  /// Whether it is too early to conclude that the family cannot affect the program.
  private boolean mayStillCome(Family family, Injector period) {
    return period.headStartElapsed() < 0.25
        && simulation.processes().size() > 1
        && Stream.of(AimedFault.values()).anyMatch(it -> it.family == family && period.allows(it));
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
