package dev.dcore.bench.membership;

import dev.dcore.kernel.cluster.swim.GossipConfig;
import dev.dcore.kernel.cluster.swim.ProbeConfig;
import dev.dcore.kernel.cluster.swim.SuspicionConfig;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import java.time.Duration;
import java.util.Locale;

/// The configurations of the membership protocol that the benchmark compares. All run in the same
/// simulator.
enum Contender {
  /// The default configuration.
  OURS,
  /// SWIM as in its paper (Das, Gupta, Motivala, DSN 2002), with the same period and timeouts.
  SWIM,
  /// Our protocol with the parameters of HashiCorp memberlist's `DefaultLANConfig`.
  MEMBERLIST;

  /// SWIM as published (Das, Gupta and Motivala, DSN 2002), as a baseline for comparisons:
  /// randomized round robin, a fixed suspicion timeout, and no local health. The timeouts, gossip
  /// bursts and minimum number of transmissions are those of the default, so this baseline performs
  /// somewhat better than the paper's protocol would.
  private static final SwimConfig PLAIN_SWIM =
      SwimConfig.DEFAULT
          .with(new ProbeConfig(millis(1_000), millis(300), millis(150), 3, false, false, false))
          .with(SwimConfig.Awareness.NONE)
          .with(SuspicionConfig.fixed(1));

  /// The `DefaultLANConfig` of HashiCorp's memberlist (config.go of v0.5), as a baseline for
  /// comparisons: ProbeInterval 1 s, ProbeTimeout 500 ms with the verdict at the end of the
  /// interval, IndirectChecks 3, TCP pings, SuspicionMult 4, SuspicionMaxTimeoutMult 6, two
  /// confirmations, AwarenessMaxMultiplier 8, GossipInterval 200 ms, GossipNodes 3, RetransmitMult
  /// 4.
  ///
  /// Two differences work in this baseline's favour: it has the gossip bursts of the default, and
  /// it reconciles member lists as soon as their hashes differ, instead of by a push/pull every 30
  /// s.
  private static final SwimConfig MEMBERLIST_LAN =
      SwimConfig.DEFAULT
          .with(new ProbeConfig(millis(1_000), millis(500), millis(500), 3, true, false, false))
          .with(SwimConfig.Awareness.LIFEGUARD)
          .with(new SuspicionConfig(4, 0, 6, 2, 0, true, false, millis(100)))
          .with(new GossipConfig(millis(200), 3, 4));

  SwimConfig config() {
    return switch (this) {
      case OURS -> SwimConfig.DEFAULT;
      case SWIM -> PLAIN_SWIM;
      case MEMBERLIST -> MEMBERLIST_LAN;
    };
  }

  /// Returns the name of this configuration in the JSON report.
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  private static long millis(long millis) {
    return Duration.ofMillis(millis).toNanos();
  }
}
