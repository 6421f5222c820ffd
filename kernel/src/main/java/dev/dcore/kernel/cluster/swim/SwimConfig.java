package dev.dcore.kernel.cluster.swim;

import dev.dcore.kernel.annotations.Internal;
import java.time.Duration;

/// The configuration of the SWIM membership protocol. The defaults suit a single data centre. All
/// members of a cluster use the same configuration.
///
/// @param deadKeptNanos how long a dead member stays listed and gets reconnection attempts
/// @param leftKeptNanos how long a member that has left stays listed
/// @param speedup the divisor of the intervals that are not settings, such as [#reconnectNanos]
@Internal
public record SwimConfig(
    ProbeConfig probe,
    SuspicionConfig suspicion,
    GossipConfig gossip,
    Awareness awareness,
    long deadKeptNanos,
    long leftKeptNanos,
    int speedup) {
  /// What a node does to tell its own faults, and those of single links, from a member's failure.
  public enum Awareness {
    /// Nothing, as in plain SWIM.
    NONE,
    /// Lifeguard's local health awareness: a `LocalHealth` score, and negative acknowledgements.
    LIFEGUARD,
    /// Also runs the `PauseDetector` and the `GrayFailureDetector`.
    FULL
  }

  public static final SwimConfig DEFAULT =
      new SwimConfig(
          new ProbeConfig(
              /* periodNanos= */ millis(1_000),
              /* timeoutNanos= */ millis(300),
              /* indirectNanos= */ millis(150),
              /* relays= */ 3,
              /* stream= */ true,
              /* scheduled= */ true,
              /* hints= */ true),
          new SuspicionConfig(
              /* multiplier= */ 0.7,
              /* minPeriods= */ 2,
              /* maxFactor= */ 5,
              /* confirmations= */ 3,
              /* observers= */ 8,
              /* buddy= */ true,
              /* skeptical= */ true,
              /* roundNanos= */ millis(100)),
          new GossipConfig(
              /* periodNanos= */ millis(100), /* fanout= */ 3, /* transmitMultiplier= */ 4),
          Awareness.FULL,
          /* deadKeptNanos= */ Duration.ofHours(72).toNanos(),
          /* leftKeptNanos= */ Duration.ofHours(24).toNanos(),
          /* speedup= */ 1);

  /// @throws IllegalArgumentException if a component is not positive
  public SwimConfig {
    if (deadKeptNanos <= 0 || leftKeptNanos <= 0 || speedup <= 0) {
      throw new IllegalArgumentException(
          "deadKeptNanos, leftKeptNanos and speedup must be positive");
    }
  }

  /// Returns the minimum suspicion timeout.
  ///
  /// @param members the number of live members
  public long suspicionMinNanos(int members) {
    return suspicion.minNanos(members, probe.periodNanos());
  }

  /// Returns the interval between attempts to contact a dead member or a missing seed.
  public long reconnectNanos() {
    return millis(10_000) / speedup;
  }

  /// Returns how long the hashes of two member lists must differ before a node assumes that gossip
  /// has missed an update, and reconciles them. It is also the minimum time between two such
  /// reconciliations.
  public long reconcileNanos() {
    return millis(1_000) / speedup;
  }

  /// Returns the interval between a new member's reconciliations, until it has caught up.
  public long catchUpNanos() {
    return millis(500) / speedup;
  }

  /// Returns the interval between join attempts; the first attempts are faster.
  public long joinRetryNanos() {
    return millis(1_000) / speedup;
  }

  /// Returns the longest time that a leaving node gossips its departure.
  public long leaveLingerNanos() {
    return millis(1_000) / speedup;
  }

  /// Returns the interval between the follow-up pings of the `GrayFailureDetector`.
  public long followUpNanos() {
    return millis(400) / speedup;
  }

  /// Returns the highest `LocalHealth` score.
  public int healthScoreMax() {
    return awareness == Awareness.NONE ? 0 : 7;
  }

  /// Returns whether a node that pings a target on another's behalf sends a negative
  /// acknowledgement if the target does not answer.
  public boolean nacks() {
    return awareness != Awareness.NONE;
  }

  /// Returns how late a timer must fire for the node to conclude that it was paused.
  public long stallNanos() {
    return awareness == Awareness.FULL ? millis(50) / speedup : Long.MAX_VALUE;
  }

  /// Returns how long a node must hear from no member before it considers itself isolated, and
  /// extends its suspicion timeouts.
  public long silenceNanos() {
    return awareness == Awareness.FULL ? millis(1_500) / speedup : Long.MAX_VALUE;
  }

  public SwimConfig with(ProbeConfig other) {
    return new SwimConfig(
        other, suspicion, gossip, awareness, deadKeptNanos, leftKeptNanos, speedup);
  }

  public SwimConfig with(SuspicionConfig other) {
    return new SwimConfig(probe, other, gossip, awareness, deadKeptNanos, leftKeptNanos, speedup);
  }

  public SwimConfig with(GossipConfig other) {
    return new SwimConfig(
        probe, suspicion, other, awareness, deadKeptNanos, leftKeptNanos, speedup);
  }

  public SwimConfig with(Awareness other) {
    return new SwimConfig(probe, suspicion, gossip, other, deadKeptNanos, leftKeptNanos, speedup);
  }

  /// Returns a copy that lists dead and departed members for these times.
  public SwimConfig keepingGoneMembers(long deadNanos, long leftNanos) {
    return new SwimConfig(probe, suspicion, gossip, awareness, deadNanos, leftNanos, speedup);
  }

  /// Returns this configuration with its intervals and timeouts divided by `factor`. Suspicions
  /// last the same number of periods, and dead or departed members stay listed as long as before.
  public SwimConfig faster(int factor) {
    return new SwimConfig(
        probe.faster(factor),
        suspicion.faster(factor),
        gossip.faster(factor),
        awareness,
        deadKeptNanos,
        leftKeptNanos,
        speedup * factor);
  }

  private static long millis(long millis) {
    return Duration.ofMillis(millis).toNanos();
  }
}
