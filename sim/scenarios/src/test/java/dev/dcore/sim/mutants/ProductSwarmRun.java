package dev.dcore.sim.mutants;

import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of the whole product. [Zoo] reloads it for each mutant.
public final class ProductSwarmRun extends ScenarioRun {
  public ProductSwarmRun() {
    super(true);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return FocusedRun.ofRecordedSwarm(seed, log);
  }
}
