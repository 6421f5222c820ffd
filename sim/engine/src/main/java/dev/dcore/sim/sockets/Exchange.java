package dev.dcore.sim.sockets;

import java.nio.ByteBuffer;

/// Follows one request on a [Connection] until the next one, in order to inject faults.
///
/// No protocol is parsed. A *request* begins with the client's first write, and with each write
/// that follows a read. A *reply* begins with a write of the server that follows a read.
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
