package dev.dcore.io.internal.platform;

import dev.dcore.io.internal.net.LoopThread;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;

/// Implements [Tcp] with the operating system's sockets.
final class SystemTcp implements Tcp {
  @Override
  public Socket socket() {
    return new Socket();
  }

  /// Returns a socket that is backed by a `SocketChannel`. Only a channel can detect, without
  /// blocking, that the peer has closed the connection.
  @Override
  public Socket reusableSocket() throws IOException {
    return SocketChannel.open().socket();
  }

  /// Returns whether an idle connection can be reused: the peer has neither sent data nor closed
  /// it.
  @Override
  public boolean isQuiet(Socket reusable) {
    SocketChannel channel = reusable.getChannel();
    try {
      channel.configureBlocking(false);
      boolean quiet = channel.read(ByteBuffer.allocate(1)) == 0;
      channel.configureBlocking(true);
      return quiet;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public InetAddress sourceFor(InetSocketAddress peer) throws IOException {
    try (DatagramSocket probe = new DatagramSocket()) {
      // Connecting a UDP socket sends nothing, but makes the OS choose a source address.
      probe.connect(peer);
      return probe.getLocalAddress();
    }
  }

  @Override
  public void requireFree(InetSocketAddress address) throws IOException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(address);
    }
  }

  @Override
  public Listener listen(
      String name, InetSocketAddress bind, ByteBufAllocator allocator, Consumer<Channel> accepted)
      throws IOException {
    LoopThread thread = LoopThread.start(name);
    return NettyListener.bind(
        thread,
        thread
            .server(allocator, accepted)
            .option(ChannelOption.SO_BACKLOG, Listener.BACKLOG)
            .childOption(ChannelOption.TCP_NODELAY, true)
            // A client that closes its sending side may still expect a response.
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true),
        bind);
  }
}
