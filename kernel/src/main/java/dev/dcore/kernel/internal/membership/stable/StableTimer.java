package dev.dcore.kernel.internal.membership.stable;

/// The timers of [Stable], the protocol by which the nodes agree on a sequence of member lists
/// (views).
public enum StableTimer {
  /// When this timer fires, the node looks for a membership change (`Cut`) to propose, or checks
  /// whether it should start a new sequence of views.
  CONSIDER,
  /// When this timer fires, the node retransmits the unanswered messages of its proposal.
  PROPOSAL
}
