package dev.dcore.kernel.cluster.planning;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.swim.GossipConfig;
import dev.dcore.kernel.cluster.swim.ProbeConfig;
import dev.dcore.kernel.cluster.swim.SuspicionConfig;
import dev.dcore.kernel.cluster.swim.SwimConfig;

/// The settings of SWIM and Lifeguard that determine detection time, false positives and bandwidth.
///
/// @param periodNanos the protocol period, in which each member is probed once
/// @param timeoutNanos the timeout of the direct ping
/// @param relayNanos how long to wait for the indirect pings and the fallback ping over TCP, after
///   the direct ping has timed out
/// @param relays the number of indirect pings
/// @param suspicionMinNanos the timeout of a fully confirmed suspicion
/// @param suspicionMaxNanos the timeout of an unconfirmed suspicion
/// @param confirmations the number of confirmations that reduce the timeout to its minimum
/// @param observers the number of members that probe a new suspect immediately
/// @param gossipPeriodNanos the interval between gossip rounds
/// @param fanout the number of members that a node gossips to in each round
/// @param sends how many times each member transmits a membership update
@Internal
public record Timing(
    long periodNanos,
    long timeoutNanos,
    long relayNanos,
    int relays,
    long suspicionMinNanos,
    long suspicionMaxNanos,
    int confirmations,
    int observers,
    long gossipPeriodNanos,
    int fanout,
    int sends) {
  /// @throws IllegalArgumentException if a component is out of range
  public Timing {
    if (timeoutNanos <= 0 || relayNanos < 0 || timeoutNanos + relayNanos > periodNanos) {
      throw new IllegalArgumentException(
          "timeoutNanos must be positive, and timeoutNanos plus relayNanos must not "
              + "exceed periodNanos");
    }
    if (suspicionMinNanos <= 0 || suspicionMaxNanos < suspicionMinNanos) {
      throw new IllegalArgumentException(
          "suspicionMinNanos must be positive, and must not exceed suspicionMaxNanos");
    }
    if (relays < 0 || confirmations < 0 || observers < 0) {
      throw new IllegalArgumentException("relays, confirmations and observers must be at least 0");
    }
    if (gossipPeriodNanos <= 0 || fanout < 1 || sends < 1) {
      throw new IllegalArgumentException("gossipPeriodNanos, fanout and sends must be positive");
    }
  }

  /// Returns a SWIM configuration that yields these settings in a cluster of about `members` nodes.
  /// All other settings keep their defaults.
  public SwimConfig config(int members) {
    // SWIM multiplies the suspicion timeout and the number of transmissions by the logarithm of the
    // cluster's size, so divide by it here.
    double logarithm = StrictMath.max(1, StrictMath.log10(members));
    double periods = (double) suspicionMinNanos / periodNanos;
    double factor = (double) suspicionMaxNanos / suspicionMinNanos;
    int multiplier = (int) StrictMath.ceil(sends / StrictMath.log10(members + 1.0));
    return SwimConfig.DEFAULT
        .with(new ProbeConfig(periodNanos, timeoutNanos, relayNanos, relays, true, true, true))
        .with(
            new SuspicionConfig(
                periods / logarithm,
                0,
                factor,
                confirmations,
                observers,
                true,
                true,
                SwimConfig.DEFAULT.suspicion().roundNanos()))
        .with(new GossipConfig(gossipPeriodNanos, fanout, multiplier));
  }

  /// Returns the suspicion timeout after this many confirmations: `max - (max - min) log(c+1) /
  /// log(k+1)` (A. Dadgar, J. Phillips, J. Currey, "Lifeguard", arXiv 1707.00788, section IV-B).
  long suspicionNanos(int confirmedBy) {
    if (confirmations == 0 || confirmedBy >= confirmations) {
      return suspicionMinNanos;
    }
    double fraction = StrictMath.log(confirmedBy + 1.0) / StrictMath.log(confirmations + 1.0);
    return suspicionMaxNanos - (long) ((suspicionMaxNanos - suspicionMinNanos) * fraction);
  }
}
