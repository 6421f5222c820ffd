package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.base.BuggifyPoint;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.GossipPolicy;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.internal.wire.Frame;

/// Sends queued rumors (news about members) in dedicated datagrams, as HashiCorp's memberlist does.
/// This spreads them faster than piggybacking on pings alone. In each *round*, the rumors are sent
/// to the members that the [GossipPolicy] chooses.
///
/// Invariant: a round is scheduled only when rumors are queued, and the sustained rate is at most
/// one round per gossip period.
final class Gossiper {
  /// Maximum encoded size of a gossip message, excluding its rumors.
  private static final int FIELDS_BYTES_MAX = 16;

  /// The number of periods between rounds if only [GrayReport]s are queued. These report that
  /// direct pings to a member often fail, but they do not change any member's state.
  private static final int SLOW_ROUND_PERIODS = 5;

  /// The burst allowance: after a quiet time, this many rounds may run early. An update then
  /// crosses a small cluster in a few round trips.
  private static final int BURST_ROUNDS = 2;

  /// Rounds in a burst are at least `period / BURST_SPEEDUP` apart, so that each round has time to
  /// take effect.
  private static final int BURST_SPEEDUP = 10;

  final Replaceable<GossipPolicy> policy = new Replaceable<>("gossip policy", GossipPolicy.RANDOM);

  private final SwimConfig config;
  private final View view;
  private final Choice targetChoice;

  /// A fault injection point that lets the simulator skip rounds.
  private final BuggifyPoint skipRound;

  /// Whether the round timer is set.
  private boolean armed;

  /// Whether the timer was set for membership updates, and not only for gray reports.
  private boolean armedForUpdates;

  /// The earliest time at which the rate limit allows the next round.
  private long nextRoundNanos = Long.MIN_VALUE;

  /// The time at which the next round would be due if bursts were not allowed. The rate limiting
  /// algorithm calls this the theoretical arrival time.
  private long theoreticalNanos = Long.MIN_VALUE;

  Gossiper(SwimConfig config, View view, Choices choices) {
    this.config = config;
    this.view = view;
    this.targetChoice = choices.choice("gossip-target");
    this.skipRound = choices.buggify("gossip-round-skipped", 0.2);
  }

  /// Schedules the next round if rumors are queued. Called after the protocol has handled each
  /// input. The rate is limited by the generic cell rate algorithm (ITU-T I.371), which lets the
  /// first update after a quiet period be sent immediately.
  void arm(Step step) {
    boolean updates = view.rumors().hasUpdates();
    // If the timer is already set for a slow round, bring it forward for a membership update.
    if (armed ? updates && !armedForUpdates : !view.rumors().isEmpty()) {
      armed = true;
      armedForUpdates = updates;
      step.timerIn(
          new SwimTimer.GossipRound(),
          updates
              ? Math.max(nextRoundNanos, step.nowNanos()) - step.nowNanos()
              : SLOW_ROUND_PERIODS * config.gossip().periodNanos());
    }
  }

  void onRound(Step step) {
    armed = false;
    long now = step.nowNanos();
    long period = config.gossip().periodNanos();
    theoreticalNanos = Math.max(theoreticalNanos, now) + period;
    nextRoundNanos =
        Math.max(now + period / BURST_SPEEDUP, theoreticalNanos - BURST_ROUNDS * period);
    if (!skipRound.fires()) {
      spread(step);
    }
  }

  /// Sends the queued rumors. A member that is suspected or declared dead also receives the
  /// accusation against it, so that it can refute the accusation.
  void spread(Step step) {
    MemberTable table = view.table();
    GossipRound round =
        new GossipRound(table, step.nowNanos(), config.gossip().fanout(), targetChoice);
    for (int target : policy.ask(round::targets)) {
      Rumors rumors =
          view.rumors()
              .take(
                  Frame.DATAGRAM_BODY_BYTES_MAX - FIELDS_BYTES_MAX,
                  view.size(),
                  table.accusation(target));
      if (rumors.isEmpty()) {
        return;
      }
      step.datagram(table.address(target), new SwimMessage.Gossip(rumors));
    }
  }
}
