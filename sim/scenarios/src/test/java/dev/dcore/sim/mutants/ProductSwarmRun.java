package dev.dcore.sim.mutants;

import dev.dcore.sim.product.ProductScenario;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of the whole product. [Zoo] reloads it for each mutant.
public final class ProductSwarmRun extends ScenarioRun {
  public ProductSwarmRun() {
    super(true);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return new ProductScenario(ProductScenario.Settings.swarm(seed, 3), log).run();
  }
}
