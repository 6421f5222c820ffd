package dev.dcore.io.internal.platform;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.function.Consumer;

/// Creates the TCP sockets that a process's HTTP clients and servers use. Thread-safe.
public interface Tcp {
  /// Returns an unconnected socket.
  Socket socket() throws IOException;

  /// Like [#socket], but the socket supports [#isQuiet]. Interrupting a thread that uses the socket
  /// may close the socket.
  Socket reusableSocket() throws IOException;

  /// Returns whether an idle connection can be reused, which is the case if the peer has neither
  /// sent data nor closed it. Does not block. If the result is false, the check may have consumed a
  /// byte.
  ///
  /// @param reusable a socket from [#reusableSocket], or a TLS socket on top of one
  boolean isQuiet(Socket reusable);

  /// Returns the local address from which this machine reaches a peer. Sends nothing.
  InetAddress sourceFor(InetSocketAddress peer) throws IOException;

  /// Checks that the address is free.
  ///
  /// @throws IOException if the address cannot be bound now
  void requireFree(InetSocketAddress address) throws IOException;

  /// Binds a port. Clients can connect at once, but are not served until [Listener#accept] is
  /// called.
  ///
  /// @param name the name of the listener's event loop
  /// @param bind the address to listen on; port 0 picks a free port
  /// @param accepted a callback that initialises each new connection, on the event loop. The
  ///   channel stays open when the client closes only its sending side
  /// @throws IOException if the port is in use or the address is not local
  Listener listen(
      String name, InetSocketAddress bind, ByteBufAllocator allocator, Consumer<Channel> accepted)
      throws IOException;

  /// A listening socket, and the event loop that serves its connections.
  interface Listener {
    /// The length of the accept queue: enough for a burst of clients.
    int BACKLOG = 1_024;

    InetSocketAddress address();

    /// Begins to accept connections.
    void accept();

    /// Queues a task for the loop.
    ///
    /// @return false if the loop has stopped
    boolean later(Runnable task);

    /// Releases the port; accepted connections stay open. Must not be called on the loop.
    ///
    /// @return false if the port was already released
    boolean unbind();

    /// Stops the loop after its pending tasks, and waits for it. Must not be called on the loop.
    void stop();
  }
}
