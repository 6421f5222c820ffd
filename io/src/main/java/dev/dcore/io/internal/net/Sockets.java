package dev.dcore.io.internal.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.unix.Errors;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The listening sockets of one port: TCP, and optionally UDP.
public record Sockets(Channel streams, @Nullable Channel datagrams) {
  /// A single small buffer pool, which grows in chunks of 512 KiB. Netty's default pools would hold
  /// megabytes per thread, and without a pool every read and write would allocate native memory.
  ///
  /// The first chunk must be large enough for a busy stream's buffers. Netty frees any further
  /// chunk whenever it is empty, and so would keep reallocating it.
  static final ByteBufAllocator ALLOCATOR =
      new PooledByteBufAllocator(true, 0, 1, 8 << 10, 6, 16, 4, false);

  /// Maximum number of attempts to find a free port. A port that is free for TCP may be in use for
  /// UDP.
  private static final int ATTEMPTS_MAX = 20;

  /// Size of the read buffer. It exceeds the largest valid datagram, so that oversized datagrams
  /// can be detected.
  private static final int DATAGRAM_READ_BYTES = 2_048;

  /// The receive buffer, sized for a burst of gossip. The OS may grant less.
  private static final int DATAGRAM_SOCKET_BYTES = 1 << 20;

  /// Linux's errno for "address in use", negated as Netty reports it. Native sockets are used only
  /// on Linux.
  private static final int EADDRINUSE = -98;

  private static final int UNPRIVILEGED_PORT_MIN = 1_024;

  /// Binds the sockets that a node uses to communicate with its peers.
  ///
  /// @param receiver the handler for datagrams, or null to bind no UDP socket
  /// @throws IOException if binding fails; its message is meant for the user
  static Sockets bind(
      LoopThread thread,
      InetSocketAddress address,
      @Nullable ChannelHandler receiver,
      Consumer<Channel> acceptor)
      throws IOException {
    return bind(
        address,
        thread.server(ALLOCATOR, acceptor),
        receiver == null ? null : datagrams(thread, address, receiver));
  }

  /// Binds both sockets to the same port. Port 0 picks a port that is free for both. This method
  /// blocks, so it must not be called on the sockets' event loop.
  ///
  /// @throws IOException if binding fails; its message is meant for the user
  public static Sockets bind(
      InetSocketAddress address, ServerBootstrap tcp, @Nullable Bootstrap udp) throws IOException {
    for (int attempt = 1; ; attempt++) {
      ChannelFuture streams = tcp.bind(address).awaitUninterruptibly();
      if (!streams.isSuccess()) {
        throw bindFailure(address, "TCP", streams.cause());
      }
      if (udp == null) {
        return new Sockets(streams.channel(), null);
      }
      int port = ((InetSocketAddress) streams.channel().localAddress()).getPort();
      ChannelFuture datagrams =
          udp.bind(new InetSocketAddress(address.getAddress(), port)).awaitUninterruptibly();
      if (datagrams.isSuccess()) {
        return new Sockets(streams.channel(), datagrams.channel());
      }
      streams.channel().close().awaitUninterruptibly();
      if (address.getPort() != 0 || attempt == ATTEMPTS_MAX) {
        throw bindFailure(address, "UDP", datagrams.cause());
      }
    }
  }

  InetSocketAddress local() {
    return (InetSocketAddress) streams.localAddress();
  }

  /// Starts reading. Until now, the OS has buffered the input.
  void read() {
    if (datagrams != null) {
      datagrams.config().setAutoRead(true);
    }
    streams.config().setAutoRead(true);
  }

  void close() {
    var _ = streams.close();
    if (datagrams != null) {
      var _ = datagrams.close();
    }
  }

  private static Bootstrap datagrams(
      LoopThread thread, InetSocketAddress address, ChannelHandler receiver) {
    return thread
        .datagrams(address.getAddress(), ALLOCATOR)
        .option(ChannelOption.SO_RCVBUF, DATAGRAM_SOCKET_BYTES)
        .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(DATAGRAM_READ_BYTES))
        .handler(receiver);
  }

  private static IOException bindFailure(
      InetSocketAddress address, String protocol, Throwable cause) {
    String reason = NettyTransport.describe(cause);
    String hostAndPort = address.getAddress().getHostAddress() + ":" + address.getPort();
    if (!isInUse(address, cause)) {
      return new IOException(
          "cannot listen on " + protocol + " port " + hostAndPort + " (" + reason + ")", cause);
    }
    String remedy = "stop the program that listens there, or choose another port";
    IOException inUse =
        new BindException(protocol + " port " + hostAndPort + " is in use: " + remedy);
    inUse.initCause(cause);
    return inUse;
  }

  /// Whether binding failed because the port is in use. It checks the errno or the exception's
  /// type, because the OS's message is localised.
  private static boolean isInUse(InetSocketAddress address, Throwable cause) {
    return cause instanceof Errors.NativeIoException nativeError
        ? nativeError.expectedErr() == EADDRINUSE
        : cause instanceof BindException && mayBind(address);
  }

  /// Whether this process may bind the address at all. This extra check is needed because the JDK
  /// throws the same exception in three cases: the port is in use, the port is privileged, or the
  /// address is not local (such as 127.0.0.2 on macOS).
  private static boolean mayBind(InetSocketAddress address) {
    try (Socket probe = new Socket()) {
      probe.bind(new InetSocketAddress(address.getAddress(), 0));
      return address.getPort() >= UNPRIVILEGED_PORT_MIN;
    } catch (IOException _) {
      return false;
    }
  }
}
