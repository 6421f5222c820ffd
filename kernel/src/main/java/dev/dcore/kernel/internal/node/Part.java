package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.transport.Address;

/// A component of the node that builds on cluster membership. [NodeRuntime] passes each event to
/// all parts in a fixed order, on the node's event loop. If a protocol needs nothing beyond what
/// [dev.dcore.kernel.service.Host] offers, implement it as a `Service` instead.
interface Part {
  default void start(NodeIdentity identity) {}

  default void onMember(MemberEvent event) {}

  /// Called when a message was dropped because the send buffer of the connection to this address
  /// was full.
  ///
  /// @param ticket the id that the sender gave the message
  default void onStreamFull(Address to, long ticket) {}

  /// Called when the stream to this address has closed. Messages sent on it may be lost.
  default void onStreamClosed(Address to, String reason) {}

  /// The time at which [#onWoken] is next needed, or `Long.MAX_VALUE`.
  default long deadlineNanos() {
    return Long.MAX_VALUE;
  }

  /// Called on every part when the deadline of any part has passed. An implementation must
  /// therefore check whether its own deadline is due.
  default void onWoken() {}
}
