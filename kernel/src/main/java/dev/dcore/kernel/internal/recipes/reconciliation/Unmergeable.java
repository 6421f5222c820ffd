package dev.dcore.kernel.internal.recipes.reconciliation;

/// Thrown when a [StandardRule] cannot merge a key's values. The message says why.
public final class Unmergeable extends Exception {
  private static final long serialVersionUID = 1;

  public Unmergeable(String message) {
    super(message);
  }
}
