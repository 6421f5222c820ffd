package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.Members;

/// The context of one call of [Stable#step]. It holds the current time, the member list of the
/// failure detector (SWIM), and the collector for the effects that the call produces.
record Step(long nowNanos, Members members, Effects<StableEffect> effects) {
  /// Sends to the member's advertised address. A message to an unknown member is dropped.
  void send(NodeId to, StableMessage message) {
    Member member = members.member(to);
    if (member != null) {
      effects.add(new StableEffect.Send(member.address(), message));
    }
  }

  void timerIn(StableTimer timer, long delayNanos) {
    effects.add(new StableEffect.SetTimer(timer, nowNanos + delayNanos));
  }

  void cancel(StableTimer timer) {
    effects.add(new StableEffect.CancelTimer(timer));
  }

  void trace(StableTrace event) {
    effects.add(new StableEffect.Trace(event));
  }
}
