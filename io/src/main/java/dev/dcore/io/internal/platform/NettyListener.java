package dev.dcore.io.internal.platform;

import dev.dcore.io.internal.net.LoopThread;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetSocketAddress;

/// A listening socket of the operating system, with an event loop of its own.
public record NettyListener(LoopThread thread, Channel server) implements Tcp.Listener {
  /// Binds a port, and stops the loop if that fails.
  ///
  /// @param socket a bootstrap from the loop's [LoopThread#server]
  public static NettyListener bind(
      LoopThread thread, ServerBootstrap socket, InetSocketAddress address) throws IOException {
    try {
      return new NettyListener(thread, LoopThread.bound(socket.bind(address)));
    } catch (IOException e) {
      thread.stop();
      throw e;
    }
  }

  @Override
  public InetSocketAddress address() {
    return (InetSocketAddress) server.localAddress();
  }

  @Override
  public void accept() {
    server.config().setAutoRead(true);
  }

  @Override
  public boolean later(Runnable task) {
    return thread.later(task);
  }

  @Override
  public boolean unbind() {
    boolean bound = server.isOpen();
    server.close().awaitUninterruptibly();
    return bound;
  }

  @Override
  public void stop() {
    thread.stopAndWait();
  }
}
