package dev.dcore.sim.mutants;

import dev.dcore.sim.coordinators.CatalogueScenario;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of agents with a service catalogue. [Zoo] reloads it for each mutant.
public final class CatalogueRun extends ScenarioRun {
  public CatalogueRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return new CatalogueScenario(CatalogueScenario.Settings.of(seed), log).run();
  }
}
