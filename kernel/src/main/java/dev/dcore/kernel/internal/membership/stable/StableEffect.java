package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.transport.Address;

/// The outputs of [Stable], the protocol by which nodes agree on a sequence of member lists
/// (*views*).
public sealed interface StableEffect {
  /// Sends a message. It goes in a datagram if its type permits datagrams and it is small enough,
  /// and otherwise over a stream.
  record Send(Address to, StableMessage message) implements StableEffect {}

  /// Sets a timer, replacing any deadline that it already has.
  record SetTimer(StableTimer timer, long deadlineNanos) implements StableEffect {}

  record CancelTimer(StableTimer timer) implements StableEffect {}

  /// This node has installed a view.
  ///
  /// @param member whether the view lists this process
  record ViewChanged(StableView view, boolean member) implements StableEffect {}

  record Trace(StableTrace event) implements StableEffect {}
}
