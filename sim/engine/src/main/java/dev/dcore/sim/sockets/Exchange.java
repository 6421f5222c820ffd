package dev.dcore.sim.sockets;

import java.nio.ByteBuffer;

/// Follows one request on a [Connection] until the next one, in order to inject faults.
///
/// Faults strike at the [turns][RequestSplitter] of the two ends, so pipelined requests count as
/// one.
public interface Exchange {
  Exchange IGNORED = new Exchange() {};

  /// Learns of each request, on the thread that is about to write it.
  @FunctionalInterface
  interface Listener {
    Exchange beforeRequest(Connection connection, ByteBuffer request);
  }

  /// Called when a database has committed the request, before it replies.
  default void onCommit() {}

  /// Called before the first write of a reply.
  default void beforeReply() {}

  /// Called before each further write of the server.
  default void duringReply() {}
}
