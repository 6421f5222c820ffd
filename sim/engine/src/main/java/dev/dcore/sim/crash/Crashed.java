package dev.dcore.sim.crash;

import dev.dcore.kernel.annotations.Internal;

/// Simulates a crash: the process ends here, and the pending operation never happens. The storage
/// under test must let this exception propagate.
@Internal
public final class Crashed extends RuntimeException {
  private static final long serialVersionUID = 1L;

  Crashed() {
    super("the simulated process crashed", null, false, false);
  }
}
