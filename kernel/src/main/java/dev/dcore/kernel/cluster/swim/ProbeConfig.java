package dev.dcore.kernel.cluster.swim;

import dev.dcore.kernel.annotations.Internal;

/// Settings of the `Prober`, which pings members to detect failures.
///
/// @param periodNanos the protocol period (SWIM's T'). A node probes one member per period.
/// @param timeoutNanos the timeout of the direct ping
/// @param indirectNanos how much longer to wait for the indirect pings and the fallback ping over
///   TCP before the probe fails
/// @param relays the number of indirect pings (SWIM's k)
/// @param stream whether to also ping over TCP, for networks that drop UDP
/// @param scheduled whether members choose their targets by the shared `ProbeSchedule`. If false,
///   each member uses its own random order.
/// @param hints whether a broken connection to a member triggers an immediate probe
@Internal
public record ProbeConfig(
    long periodNanos,
    long timeoutNanos,
    long indirectNanos,
    int relays,
    boolean stream,
    boolean scheduled,
    boolean hints) {
  /// @throws IllegalArgumentException if a component is out of range
  public ProbeConfig {
    if (timeoutNanos <= 0 || indirectNanos <= 0 || timeoutNanos + indirectNanos > periodNanos) {
      throw new IllegalArgumentException(
          "timeoutNanos and indirectNanos must be positive, and their sum must not exceed"
              + " periodNanos");
    }
    if (relays < 0) {
      throw new IllegalArgumentException("relays must be at least 0");
    }
  }

  /// Returns a copy with all durations divided by `factor`.
  ProbeConfig faster(int factor) {
    return new ProbeConfig(
        periodNanos / factor,
        timeoutNanos / factor,
        indirectNanos / factor,
        relays,
        stream,
        scheduled,
        hints);
  }
}
