package dev.dcore.sim.mutants;

import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of nodes that run jobs with keys. [Zoo] reloads it for each mutant.
public final class KeyedJobsRun extends ScenarioRun {
  public KeyedJobsRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return FocusedRun.ofKeyedJobs(seed, log);
  }
}
