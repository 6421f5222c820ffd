package dev.dcore.sim.sockets;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import org.jspecify.annotations.Nullable;

/// A socket in the simulated operating system. It holds the state that a real kernel keeps for a
/// socket descriptor. Its methods never block.
abstract sealed class SimSocket extends Pollable permits TcpSocket, UdpSocket {
  /// The status code that the JDK's native socket calls return if the operation would block.
  static final int UNAVAILABLE = -2;

  static final int ALL_OPERATIONS =
      SelectionKey.OP_READ
          | SelectionKey.OP_WRITE
          | SelectionKey.OP_CONNECT
          | SelectionKey.OP_ACCEPT;

  private static final InetSocketAddress UNBOUND = new InetSocketAddress(Host.address("", 0), 0);

  final SimTcp owner;
  final SocketOptions options;

  SimSocket(SimTcp owner, SocketOptions options) {
    this.owner = owner;
    this.options = options;
  }

  abstract void bind(InetSocketAddress requested) throws IOException;

  /// Starts connecting to a peer.
  ///
  /// @return 1 if the socket is connected, or [#UNAVAILABLE] while the handshake is in progress
  abstract int connect(InetSocketAddress peer) throws IOException;

  /// Reads up to `maxBytes` bytes.
  ///
  /// @return the bytes, an empty array at the end of the stream, or null if the read would block
  abstract byte @Nullable [] read(int maxBytes) throws IOException;

  /// Writes as many of the bytes as fit.
  ///
  /// @return the number of bytes written, or [#UNAVAILABLE] if the write would block
  abstract int write(byte[] bytes) throws IOException;

  abstract @Nullable InetSocketAddress bound();

  abstract void close();

  final InetSocketAddress local() {
    InetSocketAddress bound = bound();
    return bound == null ? UNBOUND : bound;
  }

  @Override
  final void release(SelectableChannel channel) {
    SocketHooks.release(channel);
  }

  void option(String name, @Nullable Object value) throws IOException {
    options.set(name, value);
  }

  /// Returns the maximum number of bytes to copy from the caller's buffer in one write.
  final int writeBytesMax() {
    return Math.max(TcpEnd.WINDOW_BYTES, options.bufferBytes("SO_SNDBUF", 0));
  }
}
