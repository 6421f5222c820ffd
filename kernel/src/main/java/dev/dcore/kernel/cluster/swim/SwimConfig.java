package dev.dcore.kernel.cluster.swim;

import dev.dcore.kernel.annotations.Internal;
import java.time.Duration;

/// The configuration of the SWIM membership protocol. The defaults suit a single data centre. All
/// members of a cluster use the same configuration.
///
/// @param doubt the settings for detecting gray failures, in which a member answers only some
///   peers, or only intermittently
/// @param reconciliation the settings for anti-entropy, which repairs differences between member
///   lists
@Internal
public record SwimConfig(
    ProbeConfig probe,
    HealthConfig health,
    SuspicionConfig suspicion,
    DoubtConfig doubt,
    GossipConfig gossip,
    ReconciliationConfig reconciliation,
    LifecycleConfig lifecycle) {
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
          new HealthConfig(
              /* scoreMax= */ 7,
              /* nacks= */ true,
              /* stallNanos= */ millis(50),
              /* silenceNanos= */ millis(1_500)),
          new SuspicionConfig(
              /* multiplier= */ 0.7,
              /* minPeriods= */ 2,
              /* maxFactor= */ 5,
              /* confirmations= */ 3,
              /* observers= */ 8,
              /* buddy= */ true,
              /* skeptical= */ true,
              /* roundNanos= */ millis(100)),
          new DoubtConfig(/* pings= */ 4, /* failures= */ 3, /* spacingNanos= */ millis(400)),
          new GossipConfig(
              /* periodNanos= */ millis(100), /* fanout= */ 3, /* transmitMultiplier= */ 4),
          new ReconciliationConfig(
              /* intervalNanos= */ millis(1_000),
              /* catchUpNanos= */ millis(500),
              /* reconnectNanos= */ millis(10_000)),
          new LifecycleConfig(
              /* joinRetryNanos= */ millis(1_000),
              /* leaveLingerNanos= */ millis(1_000),
              /* deadKeptNanos= */ Duration.ofHours(72).toNanos(),
              /* leftKeptNanos= */ Duration.ofHours(24).toNanos()));

  /// SWIM as published (Das, Gupta and Motivala, DSN 2002), as a baseline for comparisons:
  /// randomized round robin, a fixed suspicion timeout, and no local health. The timeouts, gossip
  /// bursts and minimum number of transmissions are those of [#DEFAULT], so this baseline performs
  /// somewhat better than the paper's protocol would.
  public static final SwimConfig PLAIN_SWIM =
      DEFAULT
          .with(new ProbeConfig(millis(1_000), millis(300), millis(150), 3, false, false, false))
          .with(HealthConfig.OFF)
          .with(SuspicionConfig.fixed(1))
          .with(DoubtConfig.OFF);

  /// The `DefaultLANConfig` of HashiCorp's memberlist (config.go of v0.5), as a baseline for
  /// comparisons: ProbeInterval 1 s, ProbeTimeout 500 ms with the verdict at the end of the
  /// interval, IndirectChecks 3, TCP pings, SuspicionMult 4, SuspicionMaxTimeoutMult 6, two
  /// confirmations, AwarenessMaxMultiplier 8, GossipInterval 200 ms, GossipNodes 3, RetransmitMult
  /// 4.
  ///
  /// Two differences work in this baseline's favour: it has the gossip bursts of [#DEFAULT], and it
  /// reconciles member lists as soon as their hashes differ, instead of by a push/pull every 30 s.
  public static final SwimConfig MEMBERLIST_LAN =
      DEFAULT
          .with(new ProbeConfig(millis(1_000), millis(500), millis(500), 3, true, false, false))
          .with(new HealthConfig(7, true, Long.MAX_VALUE, Long.MAX_VALUE))
          .with(new SuspicionConfig(4, 0, 6, 2, 0, true, false, millis(100)))
          .with(DoubtConfig.OFF)
          .with(new GossipConfig(millis(200), 3, 4));

  /// Returns the minimum suspicion timeout.
  ///
  /// @param members the number of live members
  public long suspicionMinNanos(int members) {
    return Suspicion.minNanos(suspicion, members, probe.periodNanos());
  }

  public SwimConfig with(ProbeConfig other) {
    return new SwimConfig(other, health, suspicion, doubt, gossip, reconciliation, lifecycle);
  }

  public SwimConfig with(HealthConfig other) {
    return new SwimConfig(probe, other, suspicion, doubt, gossip, reconciliation, lifecycle);
  }

  public SwimConfig with(SuspicionConfig other) {
    return new SwimConfig(probe, health, other, doubt, gossip, reconciliation, lifecycle);
  }

  public SwimConfig with(DoubtConfig other) {
    return new SwimConfig(probe, health, suspicion, other, gossip, reconciliation, lifecycle);
  }

  public SwimConfig with(GossipConfig other) {
    return new SwimConfig(probe, health, suspicion, doubt, other, reconciliation, lifecycle);
  }

  public SwimConfig with(ReconciliationConfig other) {
    return new SwimConfig(probe, health, suspicion, doubt, gossip, other, lifecycle);
  }

  public SwimConfig with(LifecycleConfig other) {
    return new SwimConfig(probe, health, suspicion, doubt, gossip, reconciliation, other);
  }

  /// Returns this configuration with its intervals and timeouts divided by `factor`. Suspicions
  /// last the same number of periods, and dead or departed members stay listed as long as before.
  public SwimConfig faster(int factor) {
    return new SwimConfig(
        probe.faster(factor),
        health.faster(factor),
        suspicion.faster(factor),
        doubt.faster(factor),
        gossip.faster(factor),
        reconciliation.faster(factor),
        lifecycle.faster(factor));
  }

  private static long millis(long millis) {
    return Duration.ofMillis(millis).toNanos();
  }
}
