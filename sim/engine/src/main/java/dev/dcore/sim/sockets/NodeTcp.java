package dev.dcore.sim.sockets;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.io.internal.platform.Tcp;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;

/// Offers the sockets of a simulated process to the node on its platform.
public record NodeTcp(SimTcp sockets, Platform platform) implements Tcp {
  /// Creates a socket that belongs to this process, even if the calling thread belongs to another
  /// one.
  @Override
  public Socket socket() {
    return platform.within(
        () -> {
          try {
            return SocketChannel.open().socket();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Override
  public Socket reusableSocket() {
    return socket();
  }

  @Override
  public boolean isQuiet(Socket reusable) {
    return Platform.REAL.tcp().isQuiet(reusable);
  }

  @Override
  public InetAddress sourceFor(InetSocketAddress peer) {
    return sockets.sourceFor(peer);
  }

  @Override
  public void requireFree(InetSocketAddress address) throws IOException {
    var _ = sockets.findFreeAddress(address, SocketOptions.ofServer());
  }

  @Override
  public Listener listen(
      String name, InetSocketAddress bind, ByteBufAllocator allocator, Consumer<Channel> accepted)
      throws IOException {
    Backlog port = sockets.bind(bind, SocketOptions.ofServer());
    return new SimListener(port, new SimEventLoop(platform.loop(name)), allocator, accepted);
  }
}
