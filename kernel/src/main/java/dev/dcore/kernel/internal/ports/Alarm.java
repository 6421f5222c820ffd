package dev.dcore.kernel.internal.ports;

/// A node's interface to its wake-up timer and the wall clock, real or simulated. Confined to the
/// node's loop.
@FunctionalInterface
public interface Alarm {
  /// Schedules one [RuntimeInput.Woken] for this time or soon after, never earlier. Each call
  /// replaces the previous deadline, and `Long.MAX_VALUE` cancels it.
  void wakeAt(long deadlineNanos);

  /// Returns the wall-clock time in milliseconds since 1970. The default implementation just
  /// converts the monotonic time.
  ///
  /// @param nowNanos the node's current monotonic time
  default long wallMillis(long nowNanos) {
    return nowNanos / 1_000_000;
  }
}
