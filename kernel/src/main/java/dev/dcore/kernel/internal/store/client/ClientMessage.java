package dev.dcore.kernel.internal.store.client;

import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.transport.Address;
import java.util.List;

/// The messages that clients and replicas exchange over stream connections.
public sealed interface ClientMessage {
  /// The maximum message size, a quarter of the maximum stream frame. The store's largest command
  /// and largest response both fit. Only the sender checks this limit.
  int BYTES_MAX = 4 << 20;

  /// A client's request to a replica.
  ///
  /// @param call the request id, which is unique on the client's node. The [Reply] carries the same
  ///   id
  record Call(long call, Address replyTo, ClientCall what) implements ClientMessage {}

  record Reply(long call, ClientReply reply) implements ClientMessage {}

  /// Several messages in one frame.
  ///
  /// @param sender the sender's address, which is the `replyTo` of every call
  record Batch(Address sender, List<Call> calls, List<Reply> replies) implements ClientMessage {}
}
