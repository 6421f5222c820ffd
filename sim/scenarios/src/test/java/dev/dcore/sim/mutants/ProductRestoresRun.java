package dev.dcore.sim.mutants;

import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of the whole product in which the operator only restores backups. [Zoo] reloads it for
/// each mutant.
public final class ProductRestoresRun extends ScenarioRun {
  public ProductRestoresRun() {
    super(true);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return FocusedRun.ofRestores(seed, log);
  }
}
