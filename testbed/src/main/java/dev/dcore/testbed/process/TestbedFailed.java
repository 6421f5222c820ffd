package dev.dcore.testbed.process;

import org.jspecify.annotations.Nullable;

/// Thrown when a process, cluster or store that a test or benchmark needs has failed. The message
/// is one sentence.
public final class TestbedFailed extends Exception {
  private static final long serialVersionUID = 1;

  public TestbedFailed(String message) {
    this(message, null);
  }

  public TestbedFailed(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /// Returns the exception's message, which is never null.
  public String sentence() {
    return String.valueOf(getMessage());
  }
}
