package dev.dcore.cli.sim;

import dev.dcore.sim.runtime.Forks;
import dev.dcore.sim.runtime.RunChoices;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Holds the `--only` and `--forks` options, which override the random draws of a simulated run. A
/// *draw* is one random decision of the simulator. Normally the seed alone determines every draw.
///
/// @param only the labels of the draws that stay random, or null if all do. Every other draw takes
///   the value that causes no fault. See [Surprises].
/// @param forks the virtual times at which the random number generators are reseeded
record Draws(@Nullable List<String> only, Forks forks) {
  /// The default, which overrides nothing, so that the seed determines every draw.
  static final Draws ALL = new Draws(null, Forks.NONE);

  /// Returns a new [RunChoices] that applies these overrides to one run.
  RunChoices newChoices() {
    return (only == null ? RunChoices.plain() : RunChoices.only(only)).forked(forks);
  }
}
