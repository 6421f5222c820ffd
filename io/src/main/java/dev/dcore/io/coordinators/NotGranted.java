package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.errors.ErrorCode;

/// Thrown when a wait times out, because others held the lock or the store did not respond or
/// failed.
@Api
public final class NotGranted extends KvStoreFailed {
  private static final long serialVersionUID = 1;

  private final boolean taken;

  /// Creates the exception, for example to throw it from a fake in a test.
  public NotGranted(String message) {
    this(message, true);
  }

  NotGranted(String message, boolean taken) {
    super(ErrorCode.TIMEOUT, message);
    this.taken = taken;
  }

  /// Returns true if the wait timed out because others held the lock. Returns false if the store
  /// did not respond, or failed with the error in the message, or if the wait was for a barrier.
  public boolean taken() {
    return taken;
  }
}
