package dev.dcore.sim.mutants;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.sim.overload.Slowness;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import java.util.List;
import java.util.function.LongFunction;

/// One run of a scenario. [Zoo] reloads it for each mutant. It takes and returns only JDK types,
/// because both class loaders share them.
abstract class ScenarioRun implements LongFunction<List<String>> {
  private final boolean buggify;

  /// @param buggify whether to take rare but legal code paths
  ScenarioRun(boolean buggify) {
    this.buggify = buggify;
  }

  abstract RunResult run(long seed, RunChoices log);

  /// @return the violations
  @Override
  public List<String> apply(long seed) {
    // Slow runs do little work, so they seldom reach a mutant that is not about slowness.
    RunChoices log =
        new RunChoices(
            label -> label.equals(Slowness.LABEL) || (!buggify && label.contains("buggify:")),
            label -> false);
    try {
      return run(seed, log).violations();
    } catch (Invariant.Violation broken) {
      return List.of(broken.getMessage());
    } catch (IllegalArgumentException refused) {
      // A record's constructor rejected invalid arguments.
      return List.of(String.valueOf(refused.getMessage()));
    }
  }
}
