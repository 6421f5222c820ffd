package dev.dcore.sim.mutants;

import dev.dcore.sim.crash.CrashReport;
import dev.dcore.sim.persistence.store.StoreCrashScenario;
import java.util.List;
import java.util.function.LongFunction;

/// Runs the store's random crash scenario with the usual checks.
public final class StoreRun implements LongFunction<List<String>> {
  /// Public so that the mutant loader can call it.
  public StoreRun() {}

  /// @return the violations
  @Override
  public List<String> apply(long seed) {
    return StoreCrashScenario.run(seed).failures().stream().map(CrashReport.Failure::why).toList();
  }
}
