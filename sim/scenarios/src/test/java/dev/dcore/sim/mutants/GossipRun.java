package dev.dcore.sim.mutants;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.GossipScenario;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.service.Trial;

/// One run of the [GossipScenario]. [Zoo] reloads it for each mutant.
public final class GossipRun extends ScenarioRun {
  public GossipRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    Trial trial = new Trial(seed, 3, FaultChoice.DRAWN, log, _ -> {});
    return Simulated.result(trial, GossipScenario.of(seed));
  }
}
