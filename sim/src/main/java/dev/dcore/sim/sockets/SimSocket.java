package dev.dcore.sim.sockets;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a system keeps behind a socket's file descriptor. No call blocks.
abstract sealed class SimSocket permits TcpSocket, UdpSocket {
  /// What the JDK's native calls return where they would block.
  static final int UNAVAILABLE = -2;

  static final int ALL_OPERATIONS =
      SelectionKey.OP_READ
          | SelectionKey.OP_WRITE
          | SelectionKey.OP_CONNECT
          | SelectionKey.OP_ACCEPT;

  private static final InetSocketAddress UNBOUND = new InetSocketAddress(Host.address("", 0), 0);

  final SimTcp owner;
  final Waiters blocked = new Waiters();

  /// Those of the selectors that it is registered with.
  final List<Waiters> selecting = new ArrayList<>();

  final SocketOptions options;

  SimSocket(SimTcp owner, SocketOptions options) {
    this.owner = owner;
    this.options = options;
  }

  abstract void bind(InetSocketAddress wanted) throws IOException;

  /// @return 1, or [#UNAVAILABLE] while the handshake is in progress
  abstract int connect(InetSocketAddress peer) throws IOException;

  /// @return null where it would block; empty at the end of a stream
  abstract byte @Nullable [] read(int most) throws IOException;

  /// @return how many bytes it has taken, or [#UNAVAILABLE]
  abstract int write(byte[] bytes) throws IOException;

  /// The operations of a `SelectionKey` that would not block.
  abstract int ready();

  abstract @Nullable InetSocketAddress bound();

  abstract void close();

  final InetSocketAddress local() {
    InetSocketAddress bound = bound();
    return bound == null ? UNBOUND : bound;
  }

  final void onChange() {
    blocked.wake();
    selecting.forEach(Waiters::wake);
  }

  void option(String name, @Nullable Object value) throws IOException {
    options.set(name, value);
  }

  /// Bounds what one write copies.
  final int writeBytesMax() {
    return Math.max(TcpEnd.WINDOW_BYTES, options.bufferBytes("SO_SNDBUF", 0));
  }
}
