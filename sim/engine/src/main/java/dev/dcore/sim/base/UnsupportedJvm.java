package dev.dcore.sim.base;

import org.jspecify.annotations.Nullable;

/// The simulator cannot patch this JVM, so no seed can run. The message gives the remedy.
public final class UnsupportedJvm extends IllegalStateException {
  private static final long serialVersionUID = 1;

  public UnsupportedJvm(@Nullable String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
