package dev.dcore.cli.chaos;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.kernel.chaos.Link;
import dev.dcore.kernel.internal.recipes.Majority;
import dev.dcore.sim.chaos.FaultKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The fault schedule of `dcore chaos random`, determined by the seed, the agents and the duration.
///
/// As in the simulator, time is divided into slots. For each slot, independent random choices
/// decide whether a fault starts, and pick its kind, target and duration. Faults may overlap, but
/// always spare a majority of the voters.
record ChaosSchedule(List<Step> steps) {
  /// One scheduled fault.
  ///
  /// @param at the time since the start of the run
  record Step(Duration at, Fault fault, Duration lasts) {
    /// Whether the affected agent must be restarted afterwards.
    boolean restarts() {
      return fault instanceof Fault.Kill;
    }
  }

  /// The simulator's fault kinds that can also be injected into a real cluster.
  private static final List<FaultKind> KINDS =
      List.of(
          FaultKind.CRASH,
          FaultKind.PAUSE,
          FaultKind.PARTITION,
          FaultKind.ONE_WAY_CUT,
          FaultKind.DEAF_OR_MUTE,
          FaultKind.LOSS,
          FaultKind.SLOW_NETWORK,
          FaultKind.DISK_STALLS,
          FaultKind.DISK_FAILURES);

  private static final Duration SLOT = Duration.ofSeconds(3);
  private static final double FAULT_PROBABILITY = 0.8;
  private static final long DURATION_TENTHS_MIN = 10;
  private static final long DURATION_TENTHS_MAX = 80;

  /// The time that an agent needs to recover from a fault, including a restart.
  private static final Duration RECOVERY = Duration.ofSeconds(6);

  ChaosSchedule {
    steps = List.copyOf(steps);
  }

  /// Generates the schedule for a seed.
  ///
  /// @param agents the agents' names; all are treated as voters
  static ChaosSchedule of(long seed, List<String> agents, Duration duration) {
    Choices root = Choices.seeded(seed, "chaos");
    List<Step> steps = new ArrayList<>();
    int slot = 0;
    for (Duration at = Duration.ZERO; at.compareTo(duration) < 0; at = at.plus(SLOT)) {
      Choices choices = root.of("fault-" + slot++);
      if (!choices.choice("happens").chance(FAULT_PROBABILITY)) {
        continue;
      }
      long remainingMillis = duration.minus(at).toMillis();
      long lasts = 100 * choices.choice("tenths").between(DURATION_TENTHS_MIN, DURATION_TENTHS_MAX);
      Step step =
          new Step(at, fault(choices, agents), Duration.ofMillis(Math.min(remainingMillis, lasts)));
      if (leavesMajority(steps, step, agents)) {
        steps.add(step);
      }
    }
    return new ChaosSchedule(steps);
  }

  private static boolean leavesMajority(List<Step> earlierSteps, Step step, List<String> agents) {
    List<Fault> overlapping = new ArrayList<>(List.of(step.fault()));
    for (Step each : earlierSteps) {
      if (each.at().plus(each.lasts()).plus(RECOVERY).compareTo(step.at()) > 0) {
        overlapping.add(each.fault());
      }
    }
    return Majority.remains(agents, Set.of(), overlapping);
  }

  private static Fault fault(Choices choices, List<String> agents) {
    FaultKind kind = KINDS.get(choices.choice("kind").below(KINDS.size()));
    Choice target = choices.choice("target");
    int first = target.below(agents.size());
    String victim = agents.get(first);
    Choice strength = choices.choice("strength");
    return switch (kind) {
      case CRASH -> new Fault.Kill(victim);
      case PAUSE -> new Fault.Pause(victim);
      case PARTITION -> {
        Set<String> side = new TreeSet<>();
        int size = 1 + target.below(Math.max(1, (agents.size() - 1) / 2));
        for (int i = 0; i < size; i++) {
          side.add(agents.get((first + i) % agents.size()));
        }
        yield new Fault.Partition(List.of(side));
      }
      case ONE_WAY_CUT -> {
        int other = first + 1 + target.below(Math.max(1, agents.size() - 1));
        yield linkFault(victim, agents.get(other % agents.size()), Link.CUT);
      }
      case DEAF_OR_MUTE ->
          target.chance(0.5)
              ? linkFault(victim, Fault.ALL, Link.CUT)
              : linkFault(Fault.ALL, victim, Link.CUT);
      case DISK_STALLS -> new Fault.SlowDisk(victim, Duration.ofMillis(strength.between(20, 500)));
      case DISK_FAILURES -> new Fault.FailingDisk(victim);
      case LOSS ->
          linkFault(
              Fault.ALL,
              Fault.ALL,
              new Link(Duration.ZERO, Duration.ZERO, strength.between(5, 30) / 100.0));
      default -> {
        long jitterMillis = strength.between(10, 50);
        Link slow =
            new Link(Duration.ofMillis(2 * jitterMillis), Duration.ofMillis(jitterMillis), 0);
        yield linkFault(Fault.ALL, Fault.ALL, slow);
      }
    };
  }

  private static Fault linkFault(String from, String to, Link link) {
    return new Fault.Net(Set.of(from), Set.of(to), link);
  }
}
