package dev.dcore.sim.mutants;

import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of the whole product with only rate limiters and restores. [Zoo] reloads it for each
/// mutant.
public final class RatesRun extends ScenarioRun {
  public RatesRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return FocusedRun.ofRates(seed, log);
  }
}
