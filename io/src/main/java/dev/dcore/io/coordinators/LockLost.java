package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.ErrorCode;

/// Tells a thread that it has lost a [FencedLock] without unlocking it. Another holder may have run
/// since, so the thread must not rely on what it read under the lock.
@Api
public final class LockLost extends IllegalMonitorStateException implements Coded {
  private static final long serialVersionUID = 1;

  /// Creates the exception, for example to throw it from a fake in a test.
  ///
  /// @param name the lock's name
  /// @param reason why it was lost
  public LockLost(String name, String reason) {
    super("the lock " + name + " was lost: " + reason);
  }

  @Override
  public ErrorCode code() {
    return ErrorCode.LOCK_LOST;
  }
}
