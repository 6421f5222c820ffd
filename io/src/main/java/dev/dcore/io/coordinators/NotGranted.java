package dev.dcore.io.coordinators;

import dev.dcore.kernel.errors.ErrorCode;

/// Others held it, or the store did not answer, for as long as the caller wanted to wait.
public final class NotGranted extends KvStoreFailed {
  private static final long serialVersionUID = 1;

  private final boolean taken;

  NotGranted(String sentence, boolean taken) {
    super(ErrorCode.TIMEOUT, sentence);
    this.taken = taken;
  }

  /// Whether the store answered, and others held it.
  boolean taken() {
    return taken;
  }
}
