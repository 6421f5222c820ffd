package dev.dcore.kernel.service;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.identity.NodeId;

/// Lets a service send its messages to other members of the cluster.
///
/// @param <M> the common supertype of the messages
@Api
@FunctionalInterface
public interface Channel<M> {
  /// The lowest code that a service may use to identify a message type on the wire. Lower codes are
  /// reserved for the node's built-in protocols.
  int CODE_MIN = 128;

  /// Sends a message, which may be lost; see [Carrier]. A message to a node that is not a member is
  /// dropped. So is one above 16 MiB, with the warning `message-too-large`.
  void send(NodeId to, M message);
}
