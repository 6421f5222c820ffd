package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.Address;

/// The outputs of the membership protocol [Swim]: actions for its caller to carry out, and events
/// to report.
public sealed interface SwimEffect {
  record SendDatagram(Address to, SwimMessage message) implements SwimEffect {}

  record SendStream(Address to, SwimMessage message) implements SwimEffect {}

  /// Starts a timer, or changes its deadline if it is already running.
  record SetTimer(SwimTimer timer, long deadlineNanos) implements SwimEffect {}

  record CancelTimer(SwimTimer timer) implements SwimEffect {}

  /// This node created or received a new [GrayReport], which says that most direct pings from
  /// `doubter` to `target` fail.
  ///
  /// @param doubter the reporting node, which may be this one
  record Doubted(NodeId target, long incarnation, NodeId doubter) implements SwimEffect {}

  /// A peer has a different stable view from this node. The stable view is the member list that the
  /// cluster has agreed on.
  ///
  /// @param mark a short hash of the peer's stable view, or 0 if it has none
  record PeerMarked(NodeId peer, int mark) implements SwimEffect {}

  /// SWIM's member list changed.
  record MemberChanged(MemberEvent event) implements SwimEffect {}

  /// This node entered a lifecycle phase. Also emitted while the node is joining, when there is a
  /// new reason why the join has not succeeded.
  ///
  /// @param detail that reason, or empty
  record PhaseChanged(Phase phase, String detail) implements SwimEffect {}

  /// This node was already running in its own cluster when it asked to join another, and a member
  /// of that cluster refused.
  ///
  /// @param reason an error message that names the refusing member
  record JoinRefused(String reason) implements SwimEffect {}

  /// Stops the node: another member has taken its name, a copy of its data directory has taken its
  /// id, or the cluster has refused it permanently.
  ///
  /// @param reason one sentence for the operator
  record Halt(String reason) implements SwimEffect {}

  record Trace(SwimTrace event) implements SwimEffect {}
}
