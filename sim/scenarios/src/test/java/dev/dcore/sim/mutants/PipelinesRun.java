package dev.dcore.sim.mutants;

import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of the whole product with only pipelined writes. [Zoo] reloads it for each mutant.
public final class PipelinesRun extends ScenarioRun {
  public PipelinesRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return FocusedRun.ofPipelines(seed, log);
  }
}
