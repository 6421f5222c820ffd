package dev.dcore.sim.mutants;

import dev.dcore.sim.leaderless.CrdtScenario;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of leaderless replicas. [Zoo] reloads it for each mutant.
public final class CrdtRun extends ScenarioRun {
  public CrdtRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return new CrdtScenario(CrdtScenario.Settings.of(seed, 5, true), log).run();
  }
}
