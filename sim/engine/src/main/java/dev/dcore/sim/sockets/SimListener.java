package dev.dcore.sim.sockets;

import dev.dcore.io.internal.platform.Tcp;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/// A listening TCP port of a simulated node. It hands accepted connections to Netty.
final class SimListener implements Tcp.Listener {
  private final Backlog backlog;
  private final SimEventLoop loop;
  private final ByteBufAllocator allocator;
  private final Consumer<Channel> onAccepted;

  SimListener(
      Backlog backlog,
      SimEventLoop loop,
      ByteBufAllocator allocator,
      Consumer<Channel> onAccepted) {
    this.backlog = backlog;
    this.loop = loop;
    this.allocator = allocator;
    this.onAccepted = onAccepted;
    // Let connections queue up, but do not handle them until accept() is called.
    backlog.listen(BACKLOG, () -> {});
  }

  @Override
  public InetSocketAddress address() {
    return backlog.address;
  }

  @Override
  public void accept() {
    backlog.listen(BACKLOG, () -> loop.later(this::acceptAll));
    loop.later(this::acceptAll);
  }

  @Override
  public boolean later(Runnable task) {
    return loop.later(task);
  }

  @Override
  public boolean unbind() {
    return backlog.unbind();
  }

  @Override
  public void stop() {
    loop.stopAndWait();
  }

  private void acceptAll() {
    for (TcpEnd next = backlog.poll(); next != null; next = backlog.poll()) {
      SimChannel channel = new SimChannel(next, loop);
      channel.config().setAllocator(allocator);
      var _ = loop.register(channel);
      onAccepted.accept(channel);
    }
  }
}
