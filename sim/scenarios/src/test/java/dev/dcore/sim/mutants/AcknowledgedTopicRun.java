package dev.dcore.sim.mutants;

import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of subscribers that acknowledge in transactions. [Zoo] reloads it for each mutant.
public final class AcknowledgedTopicRun extends ScenarioRun {
  public AcknowledgedTopicRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return FocusedRun.ofAcknowledgedTopic(seed, log);
  }
}
