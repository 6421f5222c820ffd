package dev.dcore.testbed.process;

import org.jspecify.annotations.Nullable;

/// A process, a cluster or a store did not do what a test or benchmark needs, in one sentence.
public final class TestbedFailed extends Exception {
  private static final long serialVersionUID = 1;

  public TestbedFailed(String sentence) {
    this(sentence, null);
  }

  public TestbedFailed(String sentence, @Nullable Throwable cause) {
    super(sentence, cause);
  }

  public String sentence() {
    return String.valueOf(getMessage());
  }
}
