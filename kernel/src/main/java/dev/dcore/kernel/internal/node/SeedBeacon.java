package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Sends datagrams to a member's seeds while none of them is alive, so that a recreated seed hears
/// of its cluster before it bootstraps a store ([BootstrapDelay]). While one seed is alive, new
/// nodes find the cluster through that one.
///
/// Invariant: neither a member's rate nor the rate at a seed grows with the cluster.
final class SeedBeacon {
  private static final long PERIOD_NANOS = Duration.ofMillis(400).toNanos();

  /// About this many members send in each period. In a larger cluster they take turns.
  private static final int SENDERS = 8;

  /// The number of seeds that a member sends to at once. It takes further seeds in turn.
  private static final int SEEDS_MAX = 4;

  private final Swim swim;
  private final Consumer<Address> send;

  /// Spreads the members' turns over the period.
  private long offsetNanos;

  private long nextNanos = Long.MAX_VALUE;
  private boolean sending;
  private int cursor;

  SeedBeacon(Swim swim, Consumer<Address> send) {
    this.swim = swim;
    this.send = send;
  }

  void start(NodeId self, long nowNanos) {
    offsetNanos = self.low() >>> 2;
    nextNanos = nowNanos;
  }

  /// While a seed is alive, the beacon wakes nobody: the timers of the probes suffice to check.
  long deadlineNanos() {
    return sending ? nextNanos : Long.MAX_VALUE;
  }

  void sendIfDue(long nowNanos) {
    if (nowNanos < nextNanos) {
      return;
    }
    long periodNanos = PERIOD_NANOS * Math.max(1, Math.ceilDiv(swim.size(), SENDERS));
    nextNanos = nowNanos + periodNanos - Math.floorMod(nowNanos + offsetNanos, periodNanos);
    List<Address> seeds = swim.seeds();
    sending =
        swim.phase().compareTo(Phase.LEAVING) < 0
            && !seeds.isEmpty()
            && seeds.stream().noneMatch(swim::aliveAt);
    for (int i = 0; sending && i < Math.min(SEEDS_MAX, seeds.size()); i++) {
      cursor = (cursor + 1) % seeds.size();
      send.accept(seeds.get(cursor));
    }
  }
}
