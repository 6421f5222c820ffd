package dev.dcore.sim.overload;

import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Faults;
import java.time.Duration;
import java.util.List;

/// Makes some runs of a built-in scenario short of CPU: single nodes during the other faults, and
/// all nodes in a final phase for a [RecoveryChecker]. It has its own random streams, so the other
/// runs are not affected.
public final class Starvation {
  /// The CPU limit of a small pod.
  public static final double CORES = 0.25;

  private static final double RUN_PROBABILITY = 0.12;
  private static final long SLOT_NANOS = Duration.ofSeconds(5).toNanos();

  private final Simulation simulation;
  private final Choices choices;
  private final boolean chosen;

  /// @param allowed whether the run has faults at all
  public Starvation(Simulation simulation, boolean allowed) {
    this.simulation = simulation;
    this.choices = simulation.choices("starvation");
    this.chosen = allowed && choices.choice("happens").chance(RUN_PROBABILITY);
  }

  public boolean isChosen() {
    return chosen;
  }

  /// Starves random nodes between these two times.
  public void arm(Faults faults, long beginNanos, long endNanos) {
    for (int slot = 0; chosen && beginNanos + slot * SLOT_NANOS < endNanos; slot++) {
      Choices draws = choices.of("slot-" + slot);
      simulation.queue().at(beginNanos + slot * SLOT_NANOS, () -> strike(faults, draws));
    }
  }

  private void strike(Faults faults, Choices draws) {
    List<SimProcess> running = running();
    if (!running.isEmpty() && draws.choice("happens").chance(0.5)) {
      SimProcess victim = running.get(draws.choice("victim").below(running.size()));
      long nanos = faults.untilEnd(draws.choice("duration").between(SLOT_NANOS, 4 * SLOT_NANOS));
      faults.schedule().strike(FaultKind.STARVATION, victim, nanos, draws);
    }
  }

  /// Gives each running node [#CORES], and returns them.
  public List<SimProcess> limitAll() {
    running().forEach(each -> simulation.network().cpu().limit(List.of(each.index()), CORES));
    return running();
  }

  private List<SimProcess> running() {
    return simulation.processes().stream().filter(SimProcess::running).toList();
  }
}
