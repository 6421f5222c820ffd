package dev.dcore.sim.junit;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.runtime.RunChoices;

/// One run of a property test: its seed and the random choices that determine it. Confined to one
/// thread.
///
/// @param log the observer that sees every random choice of the run
@Internal
public record Run(long seed, RunChoices log) {
  static Run of(long seed) {
    return new Run(seed, RunChoices.plain());
  }

  /// Returns a source of random choices for the test's own code. They are independent of the
  /// choices that a simulation with the same seed makes.
  public Choices choices() {
    return Choices.recorded(seed, "test", log, false);
  }
}
