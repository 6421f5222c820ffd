package dev.dcore.kernel.cluster.swim;

import dev.dcore.kernel.annotations.Internal;

/// Settings for nodes that join, leave and die.
///
/// @param joinRetryNanos the interval between join attempts; the first attempts are faster
/// @param leaveLingerNanos the longest time that a leaving node gossips its departure
/// @param deadKeptNanos how long a dead member stays listed and gets reconnection attempts
/// @param leftKeptNanos how long a member that has left stays listed
@Internal
public record LifecycleConfig(
    long joinRetryNanos, long leaveLingerNanos, long deadKeptNanos, long leftKeptNanos) {
  /// @throws IllegalArgumentException if a component is out of range
  public LifecycleConfig {
    if (joinRetryNanos <= 0 || leaveLingerNanos < 0 || deadKeptNanos <= 0 || leftKeptNanos <= 0) {
      throw new IllegalArgumentException(
          "all times must be positive; only leaveLingerNanos may be 0");
    }
  }

  /// Returns a copy with the retry interval and the linger time divided by `factor`.
  LifecycleConfig faster(int factor) {
    return new LifecycleConfig(
        joinRetryNanos / factor, leaveLingerNanos / factor, deadKeptNanos, leftKeptNanos);
  }
}
