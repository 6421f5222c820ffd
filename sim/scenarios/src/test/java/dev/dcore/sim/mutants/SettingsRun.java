package dev.dcore.sim.mutants;

import dev.dcore.sim.coordinators.ConfigurationRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// One run of programs that share a configuration. [Zoo] reloads it for each mutant.
public final class SettingsRun extends ScenarioRun {
  public SettingsRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return ConfigurationRun.run(seed, log);
  }
}
