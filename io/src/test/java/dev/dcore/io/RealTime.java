package dev.dcore.io;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Waits in real time by polling a condition until a deadline.
public final class RealTime {
  /// The longest safe timeout. A transport closes idle streams after a minute, which would mask a
  /// failure to close a stream immediately.
  public static final Duration BEFORE_IDLE_CLOSE = Duration.ofSeconds(55);

  private static final long LOOK_AGAIN_NANOS = 1_000_000;

  private RealTime() {}

  /// @return whether the condition held before the deadline
  public static boolean await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + BEFORE_IDLE_CLOSE.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        return false;
      }
      LockSupport.parkNanos(LOOK_AGAIN_NANOS);
    }
    return true;
  }

  public static void pass(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() < end) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }
}
