package dev.dcore.sim.mutants;

import dev.dcore.sim.coordinators.ContentionScenario;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of programs that contend for locks. [Zoo] reloads it for each mutant.
public final class ContentionRun extends ScenarioRun {
  public ContentionRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return new ContentionScenario(ContentionScenario.Settings.of(seed), log).run();
  }
}
