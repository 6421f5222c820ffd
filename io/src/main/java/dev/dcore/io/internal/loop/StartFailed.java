package dev.dcore.io.internal.loop;

import org.jspecify.annotations.Nullable;

/// Thrown if a node cannot start. The message is one sentence that tells the user what to do.
public final class StartFailed extends Exception {
  private static final long serialVersionUID = 1L;

  public StartFailed(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
