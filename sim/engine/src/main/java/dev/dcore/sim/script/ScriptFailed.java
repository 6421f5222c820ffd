package dev.dcore.sim.script;

import dev.dcore.kernel.annotations.Internal;

/// Thrown when a line of a script cannot be parsed, or a condition that it awaits is not met.
@Internal
public final class ScriptFailed extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int line;

  public ScriptFailed(String message) {
    super(message);
    this.line = 0;
  }

  ScriptFailed(int line, String message) {
    super(message);
    this.line = line;
  }

  ScriptFailed(int line, ScriptFailed cause) {
    super(cause.getMessage(), cause);
    this.line = line;
  }

  /// Returns the one-based number of the line that failed, or 0 if the script is not from a file.
  public int line() {
    return line;
  }
}
