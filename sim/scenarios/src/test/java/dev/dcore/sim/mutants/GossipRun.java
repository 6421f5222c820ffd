package dev.dcore.sim.mutants;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.GossipScenario;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.ScenarioResult;
import dev.dcore.sim.service.Trial;
import java.util.Map;

/// One run of the [GossipScenario]. [Zoo] reloads it for each mutant.
public final class GossipRun extends ScenarioRun {
  public GossipRun() {
    super(false);
  }

  @Override
  ScenarioResult run(long seed, RunChoices log) {
    Trial trial = new Trial(seed, 3, FaultChoice.DRAWN, log, _ -> {});
    return Simulated.attempt(trial, GossipScenario.of(seed)).result("gossip", trial, Map.of());
  }
}
