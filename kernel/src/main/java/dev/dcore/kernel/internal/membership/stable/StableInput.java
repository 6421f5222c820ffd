package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;

/// The inputs of [Stable], the protocol by which nodes agree on a list of members (a *view*).
public sealed interface StableInput {
  /// Starts the protocol. This input must be given exactly once.
  record Start(NodeIdentity identity) implements StableInput {}

  /// The member list of the gossip-based failure detector (SWIM) has changed.
  record MemberChanged(MemberEvent event) implements StableInput {}

  /// This node's lifecycle phase changed.
  record PhaseChanged(Phase phase) implements StableInput {}

  /// A node reports that its direct pings to a member fail, although other nodes may reach it.
  ///
  /// @param accuser the node that reports it
  /// @param incarnation the target's incarnation, as the accuser knows it
  record Doubted(NodeId accuser, NodeId target, long incarnation) implements StableInput {}

  /// A peer's ping or ack shows that its view differs from this node's.
  ///
  /// @param mark the short hash of the peer's view (`StableView.mark`), or 0 if it has no view
  record PeerMarked(NodeId peer, int mark) implements StableInput {}

  /// A message has arrived from another node.
  ///
  /// @param sender the node that sent the message
  record Received(NodeId sender, StableMessage message) implements StableInput {}

  record TimerFired(StableTimer timer) implements StableInput {}
}
