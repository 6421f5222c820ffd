package dev.dcore.sim.check;

import dev.dcore.kernel.annotations.Internal;

/// Thrown when a protocol does something that the model checker does not support. The message names
/// the unsupported operation.
@Internal
public final class NotCheckable extends RuntimeException {
  private static final long serialVersionUID = 1;

  public NotCheckable(String why) {
    super(why);
  }
}
