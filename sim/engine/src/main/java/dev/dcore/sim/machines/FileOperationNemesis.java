package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.aim.RandomFaultFilter;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultPlan;
import dev.dcore.sim.chaos.FaultSchedule;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Injects crashes and power losses between two file operations of the program. Operations are
/// microseconds apart, so a fault at a random time would hardly ever fall between them.
final class FileOperationNemesis {
  /// Maximum number of operations to skip before the fault. Saving one file takes several
  /// operations.
  private static final int SKIPS_MAX = 12;

  /// The probability that the first attempt injects a fault. It is high because a program may write
  /// its files only once.
  private static final double FIRST_PROBABILITY = 0.5;

  private static final long DOWNTIME_NANOS_MIN = Duration.ofSeconds(1).toNanos();
  private static final long DOWNTIME_NANOS_MAX = Duration.ofSeconds(5).toNanos();

  private final Simulation simulation;
  private final FaultSchedule schedule;
  private final RandomFaultFilter filter;
  private final FaultPlan plan;
  private final String label;
  private final List<FaultKind> kinds;
  private @Nullable Choices pendingFault;
  private int attempts;
  private int skipsLeft;
  private long nextAttemptNanos;

  /// @param label a prefix, unique within the run, for the names of this injector's random streams
  FileOperationNemesis(
      Simulation simulation,
      FaultSchedule schedule,
      RandomFaultFilter filter,
      FaultPlan plan,
      String label) {
    this.label = label;
    this.simulation = simulation;
    this.schedule = schedule;
    this.filter = filter;
    this.plan = plan;
    this.kinds =
        plan.kinds().stream()
            .filter(kind -> kind == FaultKind.CRASH || kind == FaultKind.POWER_LOSS)
            .toList();
  }

  /// Called just before a program on this machine changes or syncs a file.
  void onOperation(SimProcess machine) {
    long now = simulation.queue().nowNanos();
    if (pendingFault == null && now >= nextAttemptNanos && !kinds.isEmpty()) {
      // After the first attempt, inject faults at the same rate as the regular fault schedule does.
      double probability =
          attempts == 0 ? FIRST_PROBABILITY : plan.density() * kinds.size() / plan.kinds().size();
      Choices randomChoices = simulation.choices("chaos").of(label + attempts++);
      nextAttemptNanos = now + plan.slotNanos();
      if (randomChoices.choice("happens").chance(probability)
          && !filter.skips(kinds.getFirst(), randomChoices)) {
        pendingFault = randomChoices;
        skipsLeft =
            randomChoices
                .choice("spared")
                .below(1 + randomChoices.choice("length").below(SKIPS_MAX + 1));
      }
    }
    Choices randomChoices = pendingFault;
    if (randomChoices != null && skipsLeft-- == 0) {
      pendingFault = null;
      FaultKind kind = kinds.get(randomChoices.choice("kind").below(kinds.size()));
      long nanos = randomChoices.choice("duration").between(DOWNTIME_NANOS_MIN, DOWNTIME_NANOS_MAX);
      simulation.queue().in(0, () -> schedule.strike(kind, machine, nanos, randomChoices));
    }
  }
}
