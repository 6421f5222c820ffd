package dev.dcore.sim.mutants;

import dev.dcore.sim.product.Year;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;

/// The short form of the [Year]: two months of five days. [ScaledTimers] reloads it.
public final class YearRun extends ScenarioRun {
  public YearRun() {
    super(false);
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return Year.run(seed, log, 10, 2);
  }

  /// The whole year, or as many days as `-Ddcore.year.days` says.
  public static final class Whole extends ScenarioRun {
    public Whole() {
      super(false);
    }

    @Override
    RunResult run(long seed, RunChoices log) {
      int days = Integer.getInteger("dcore.year.days", 365);
      return Year.run(seed, log, days, Math.max(2, days / 30));
    }
  }
}
