package dev.dcore.sim.mutants;

import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// The final phase of a slow run of the whole product. [Zoo] reloads it for each mutant.
public final class SlowFailoverRun extends ScenarioRun {
  public SlowFailoverRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return FocusedRun.ofSlowFailover(seed, log);
  }
}
