package dev.dcore.sim.mutants;

import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of nodes that use queues. [Zoo] reloads it for each mutant.
public final class QueueRun extends ScenarioRun {
  public QueueRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return FocusedRun.ofQueues(seed, log);
  }
}
