package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.identity.NodeId;

/// The timers of the membership protocol [Swim]. Each comment says what happens when the timer
/// fires.
public sealed interface SwimTimer {
  /// The next protocol period begins.
  record ProbePeriod() implements SwimTimer {}

  /// A direct ping has timed out.
  record PingTimeout(long sequence) implements SwimTimer {}

  /// The indirect phase of a probe has timed out.
  record ProbeDeadline(long sequence) implements SwimTimer {}

  /// A ping that this node sent on another member's behalf has timed out, so this node sends that
  /// member a nack.
  record RelayTimeout(long sequence) implements SwimTimer {}

  /// The next follow-up ping of the [GrayFailureDetector] is due.
  record FollowUp(NodeId member) implements SwimTimer {}

  /// The node checks for expired suspicions.
  record SuspicionRound() implements SwimTimer {}

  /// The node gossips its queued membership updates.
  record GossipRound() implements SwimTimer {}

  /// A node that has just joined runs anti-entropy with a random member.
  record CatchUpRound() implements SwimTimer {}

  /// The node tries to contact a dead member, or a seed that is not a member.
  record ReconnectRound() implements SwimTimer {}

  /// The node tries to join through the next seed, and resends any unanswered join request from an
  /// operator.
  record JoinRetry() implements SwimTimer {}

  /// After a restart, none of the previously known members has answered in time, so the node starts
  /// without them.
  record JoinAlone() implements SwimTimer {}

  /// The node removes members that died or left long ago from its list.
  record ReapRound() implements SwimTimer {}

  /// A leaving node stops, even if its departure is still being gossiped.
  record LeaveLinger() implements SwimTimer {}
}
