package dev.dcore.sim.mutants;

import dev.dcore.sim.aggregation.AggregateScenario;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of aggregation. [Zoo] reloads it for each mutant.
public final class AggregateRun extends ScenarioRun {
  public AggregateRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return new AggregateScenario(AggregateScenario.Settings.of(seed, 7, true), log).run();
  }
}
