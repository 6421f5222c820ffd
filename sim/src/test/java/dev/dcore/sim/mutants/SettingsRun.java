package dev.dcore.sim.mutants;

import dev.dcore.sim.coordinators.ConfigurationRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.ScenarioResult;

/// One run of programs that share a configuration, for [Zoo] to load anew.
public final class SettingsRun extends ScenarioRun {
  public SettingsRun() {
    super(false);
  }

  @Override
  ScenarioResult run(long seed, RunChoices log) {
    return ConfigurationRun.run(seed, log);
  }
}
