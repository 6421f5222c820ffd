package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.List;

/// The events and commands that drive [Swim], the state machine of the membership protocol.
public sealed interface SwimInput {
  /// Starts the protocol, and must be sent only once. The identity must already be on disk,
  /// including its new boot number, which counts the node's starts.
  ///
  /// @param remembered the members that the node knew before it restarted
  /// @param settled whether the node already belongs to a cluster. If so, it does not switch to the
  ///   cluster of a seed
  record Start(NodeIdentity identity, MembersSnapshot remembered, boolean settled)
      implements SwimInput {}

  /// A message has arrived from another node.
  ///
  /// @param sender the node that sent the message
  /// @param boot the sender's boot number
  /// @param from the source address. The reply to a datagram is sent there
  record Received(NodeId sender, long boot, Address from, SwimMessage message)
      implements SwimInput {}

  /// A timer has fired.
  ///
  /// @param deadlineNanos when the timer was due. This may be long ago if the process was paused
  record TimerFired(SwimTimer timer, long deadlineNanos) implements SwimInput {}

  /// The stream to this peer could not be opened, or broke.
  record StreamClosed(Address to, String reason) implements SwimInput {}

  record SetMetadata(Metadata metadata) implements SwimInput {}

  /// Reports the seed addresses that are currently listed in files and DNS. It may arrive before
  /// [Start].
  ///
  /// @param trouble why a file or DNS name yielded no seeds, or an empty string if there was no
  ///   problem
  record SeedsFound(List<Address> seeds, String trouble) implements SwimInput {}

  /// Every current seed is written off, so a joining node continues as if it had none.
  record SeedsWrittenOff() implements SwimInput {}

  /// An operator asks this node to join the cluster of the member at this address.
  record Join(Address member) implements SwimInput {
    /// How long the request is retried. `dcore join` waits equally long, so that no request is sent
    /// after that command has reported a failure.
    public static final Duration RETRIED_FOR = Duration.ofSeconds(10);
  }

  /// Starts or stops draining. A draining node stays a member, but declines new work.
  record Drain(boolean on) implements SwimInput {}

  /// An operator declares that this member has left permanently.
  record ForceLeave(NodeId member) implements SwimInput {}

  /// This node has installed a new agreed member list (a stable view). `mark` is a short hash of
  /// that list, which the node includes in its pings and acks.
  record StableMark(int mark) implements SwimInput {}

  /// Announces this node's departure, and then stops.
  record Leave() implements SwimInput {}
}
