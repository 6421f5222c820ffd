package dev.dcore.sim.mutants;

import dev.dcore.sim.coordinators.ResourceScenario;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of members that place resources. [Zoo] reloads it for each mutant.
public final class ResourceRun extends ScenarioRun {
  public ResourceRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return new ResourceScenario(ResourceScenario.Settings.of(seed), log).run();
  }
}
