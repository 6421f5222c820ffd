package dev.dcore.sim.mutants;

import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of nodes that use topics. [Zoo] reloads it for each mutant.
public final class TopicRun extends ScenarioRun {
  public TopicRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return FocusedRun.ofTopics(seed, log);
  }
}
