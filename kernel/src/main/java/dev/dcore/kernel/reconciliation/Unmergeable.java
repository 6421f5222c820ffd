package dev.dcore.kernel.reconciliation;

import dev.dcore.kernel.annotations.Internal;

/// Thrown when a [StandardRule] cannot merge a key's values. The message says why.
@Internal
public final class Unmergeable extends Exception {
  private static final long serialVersionUID = 1;

  public Unmergeable(String message) {
    super(message);
  }
}
