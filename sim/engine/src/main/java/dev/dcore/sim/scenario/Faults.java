package dev.dcore.sim.scenario;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultPlan;
import dev.dcore.sim.chaos.FaultSchedule;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// The interface through which a [Nemesis] injects faults. It covers one *period*: a span of the
/// scenario in which faults may occur. Each fault appears in the run's timeline, and ends with the
/// period at the latest. A fault is ignored if the option `--faults` excludes its kind.
///
/// Each random decision is called a *draw*. *Shrinking* minimizes a failing run by forcing draws to
/// the values that cause no fault. It can remove each call of [#inject] and [#isolate]
/// individually.
@Api
public final class Faults extends Timeline {
  /// The label prefix of the nemeses' random draws. Shrinking may override draws with this prefix.
  private static final String SCOPE = "operator";

  /// The valid labels. They are restricted because labels appear in comma-separated lists on the
  /// command line.
  private static final Pattern LABEL = Pattern.compile("[\\w-]+");

  private final FaultSchedule schedule;
  private final FaultChoice allowed;
  private final boolean crashesAtBuggifyPoints;
  private final Map<String, Choice> streams = new TreeMap<>();

  /// Counts the faults that have no [FaultKind], by name, in the order in which the report lists
  /// them.
  private final Map<String, Integer> counts = new LinkedHashMap<>();

  /// The random stream that decides whether a requested fault is injected. In a normal run the
  /// answer is always yes. The draw exists only so that shrinking can override it to remove the
  /// fault.
  ///
  /// Each time slot of [#every] temporarily replaces this stream with its own. Shrinking can then
  /// remove a slot without shifting the draws of the other faults.
  private Choice injections;

  private int periodicActionCount;
  private int injectionCount;

  /// Creates the fault injector for one period.
  ///
  /// @param period the number of earlier periods in this simulation
  /// @param plan the start and end of the period, and the faults that [Nemesis#RANDOM] injects
  /// @param allowed the faults that [#inject] and [#isolate] may inject
  /// @param excluded the kinds of faults that the protocol does not claim to survive
  /// @hidden
  @Internal
  public Faults(
      Simulation simulation,
      int period,
      FaultPlan plan,
      FaultChoice allowed,
      Collection<FaultKind> excluded) {
    super(simulation, period, plan.beginNanos(), plan.endNanos());
    this.schedule = new FaultSchedule(simulation, plan, draws("chaos"));
    this.allowed = allowed;
    this.crashesAtBuggifyPoints =
        isAllowed(FaultKind.CRASH)
            && (allowed.kinds().contains(FaultKind.CRASH) || !excluded.contains(FaultKind.CRASH));
    this.injections = choices("injection").choice("happens");
  }

  /// Creates the fault injector for a built-in scenario.
  ///
  /// @param swarm whether to use swarm testing, in which each run enables a random subset of the
  ///   plan's faults at a random intensity
  /// @hidden
  @Internal
  public static Faults of(Simulation simulation, FaultPlan plan, boolean swarm) {
    FaultPlan drawn = swarm ? plan.swarm(simulation.choices("chaos").of("swarm")) : plan;
    return new Faults(simulation, 0, drawn, FaultChoice.DRAWN, List.of());
  }

  /// Divides the period into time slots, and runs an action at the start of randomly chosen slots.
  ///
  /// @param probability the probability that the action runs in a given slot
  /// @param action the action, which receives a source of randomness that no other slot uses
  public void every(Duration slot, double probability, Consumer<Choices> action) {
    if (!slot.isPositive() || !(probability >= 0 && probability <= 1)) {
      throw new IllegalArgumentException(
          "the slot must be positive, and the probability between 0 and 1");
    }
    String prefix = "nemesis-" + periodicActionCount++ + "-slot-";
    eachSlot(
        prefix,
        slot,
        choices -> {
          if (choices.choice("happens").chance(probability)) {
            Choice outer = injections;
            injections = choices.choice("injection");
            try {
              action.accept(choices);
            } finally {
              injections = outer;
            }
          }
        });
  }

  /// Returns the random stream with this label, for decisions in [Nemesis#onEvent]. When shrinking
  /// overrides a draw, `chance` returns false, and a numeric draw returns its minimum.
  ///
  /// @param label the stream's name, consisting of letters, digits, hyphens and underscores
  public Choice choice(String label) {
    if (!LABEL.matcher(label).matches()) {
      throw new IllegalArgumentException(
          "the label \"" + label + "\" must consist of letters, digits, hyphens and underscores");
    }
    return streams.computeIfAbsent(label, choices("nemesis")::choice);
  }

  /// Starts a fault once the current simulation step has ended. A fault that cannot apply, such as
  /// a crash of a node that is down, has no effect. A stopped node restarts when the duration ends.
  /// After a power loss, there is a 50% chance that the power fails again during the restart, which
  /// keeps the node down for two more seconds.
  ///
  /// @param node the victim; faults of the whole network or cluster ignore it
  public void inject(FaultKind kind, SimProcess node, Duration duration) {
    Choice happens = injections;
    begin(
        kind,
        duration,
        () -> {
          // Number the fault even if shrinking removes it, so that later faults keep their random
          // streams.
          Choices details = choices("fault-" + injectionCount++);
          if (happens.chance(1)) {
            schedule.strike(kind, node, duration.toNanos(), details);
          }
        });
  }

  /// Partitions these nodes from all others once the current step has ended.
  public void isolate(Collection<SimProcess> nodes, Duration duration) {
    BitSet side = Cluster.side(nodes);
    if (side.isEmpty() || side.cardinality() == nodes().size()) {
      return;
    }
    Choice happens = injections;
    begin(
        FaultKind.PARTITION,
        duration,
        () -> {
          if (happens.chance(1)) {
            schedule.fired().merge(FaultKind.PARTITION, 1, Integer::sum);
            after(duration, partition(side, untilEnd(duration.toNanos())));
          }
        });
  }

  private void begin(FaultKind kind, Duration duration, Runnable fault) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException("the duration of a fault must not be negative");
    }
    if (isAllowed(kind)) {
      after(Duration.ZERO, fault);
    }
  }

  private boolean isAllowed(FaultKind kind) {
    return allowed.strength() != FaultChoice.Strength.NONE
        && (allowed.kinds().isEmpty() || allowed.kinds().contains(kind));
  }

  void injectRandomly() {
    if (beginNanos < endNanos) {
      simulation.log().allowCrashes(crashesAtBuggifyPoints);
      schedule.arm();
    }
  }

  Choices choices(String scope) {
    return draws(SCOPE).of(scope);
  }

  void eachSlot(String prefix, Duration slot, Consumer<Choices> action) {
    int number = 0;
    for (long at = beginNanos; at < endNanos; at += slot.toNanos()) {
      Choices choices = choices(prefix + number++);
      simulation.queue().at(at, () -> action.accept(choices));
    }
  }

  /// @hidden
  @Internal
  public FaultSchedule schedule() {
    return schedule;
  }

  /// Returns the given duration or the time left in the period, whichever is shorter.
  ///
  /// @hidden
  @Internal
  public long untilEnd(long nanos) {
    return Math.min(nanos, endNanos - simulation.queue().nowNanos());
  }

  /// Partitions the network now, and reports it.
  ///
  /// @param nanos the duration to report; 0 if unknown
  /// @return the action that ends the partition
  /// @hidden
  @Internal
  public Runnable partition(BitSet side, long nanos) {
    Runnable end = simulation.ledger().split(side)::end;
    simulation.observer().struck(Fault.split(simulation, side, nanos));
    return end;
  }

  /// Reports to the observers a fault that the caller injects itself.
  ///
  /// @param description a sentence without its subject, such as `is killed`
  /// @param nanos the duration; 0 if unknown
  /// @hidden
  @Internal
  public void report(String node, String kind, String description, long nanos) {
    simulation.observer().struck(new Fault(node, kind, node + " " + description, nanos));
  }

  /// Adds to the count of a kind of fault. Adding 0 registers the kind, so that a report over many
  /// seeds can show that it never occurred.
  ///
  /// @hidden
  @Internal
  public void count(String kind, int times) {
    counts.merge(kind, times, Integer::sum);
  }

  /// Returns the name under which an action or a kind of fault is counted, such as `power_loss`.
  ///
  /// @hidden
  @Internal
  public static String label(Enum<?> kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  /// Returns how often each kind of fault has occurred, by name.
  ///
  /// @hidden
  @Internal
  public Map<String, Integer> counts() {
    Map<String, Integer> all = new LinkedHashMap<>();
    schedule.fired().forEach((kind, times) -> all.put(label(kind), times));
    all.putAll(counts);
    return all;
  }
}
