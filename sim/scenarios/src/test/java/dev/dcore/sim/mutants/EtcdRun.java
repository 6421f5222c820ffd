package dev.dcore.sim.mutants;

import dev.dcore.sim.product.ProductScenario;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of the `etcd` scenario. [Zoo] reloads it for each mutant.
public final class EtcdRun extends ScenarioRun {
  public EtcdRun() {
    super(true);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return ProductScenario.ofEtcd(ProductScenario.Settings.swarm(seed, 3), log).run();
  }
}
