package dev.dcore.kernel.cluster.swim;

import dev.dcore.kernel.annotations.Internal;

/// The settings for gossip, which spreads membership updates (*rumors*).
///
/// @param periodNanos the interval between gossip rounds, which run only while rumors are queued
/// @param fanout the number of members that each round sends to
/// @param transmitMultiplier scales how often a rumor is sent. In a cluster of n members, each
///   member sends it `transmitMultiplier * log10(n)` times. `RumorQueue.TransmitLimit` sets a lower
///   bound on that count.
@Internal
public record GossipConfig(long periodNanos, int fanout, int transmitMultiplier) {
  /// @throws IllegalArgumentException if a component is out of range
  public GossipConfig {
    if (periodNanos <= 0) {
      throw new IllegalArgumentException("periodNanos must be positive");
    }
    if (fanout < 1 || transmitMultiplier < 1) {
      throw new IllegalArgumentException("fanout and transmitMultiplier must be at least 1");
    }
  }

  /// Returns a copy with the period divided by `factor`.
  GossipConfig faster(int factor) {
    return new GossipConfig(periodNanos / factor, fanout, transmitMultiplier);
  }
}
