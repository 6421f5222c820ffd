package dev.dcore.sim.mutants;

import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of workers with a backlog. [Zoo] reloads it for each mutant.
public final class BusyWorkersRun extends ScenarioRun {
  public BusyWorkersRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return FocusedRun.ofBusyWorkers(seed, log);
  }
}
