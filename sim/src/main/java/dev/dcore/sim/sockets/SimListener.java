package dev.dcore.sim.sockets;

import dev.dcore.io.platform.Tcp;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/// A listening socket. Its system completes handshakes, also while the process is paused.
final class SimListener implements Tcp.Listener {
  private final SimTcp owner;
  private final InetSocketAddress address;
  private final SimEventLoop loop;
  private final ByteBufAllocator allocator;
  private final Consumer<Channel> accepted;
  private final Deque<TcpEnd> backlog = new ArrayDeque<>();
  private boolean bound = true;
  private boolean accepting;

  SimListener(
      SimTcp owner,
      InetSocketAddress address,
      SimEventLoop loop,
      ByteBufAllocator allocator,
      Consumer<Channel> accepted) {
    this.owner = owner;
    this.address = address;
    this.loop = loop;
    this.allocator = allocator;
    this.accepted = accepted;
  }

  @Override
  public InetSocketAddress address() {
    return address;
  }

  @Override
  public void accept() {
    accepting = true;
    loop.later(this::acceptAll);
  }

  @Override
  public void later(Runnable task) {
    loop.later(task);
  }

  @Override
  public boolean unbind() {
    boolean before = bound;
    bound = false;
    owner.onUnbound(this);
    backlog.forEach(TcpEnd::abort);
    backlog.clear();
    return before;
  }

  @Override
  public void stop() {
    loop.stopAndWait();
  }

  SimTcp owner() {
    return owner;
  }

  boolean isBound() {
    return bound;
  }

  boolean listensAt(InetSocketAddress target) {
    return bound && (address.getAddress().isAnyLocalAddress() || address.equals(target));
  }

  boolean hasRoom() {
    return backlog.size() < BACKLOG;
  }

  void onConnected(TcpEnd end) {
    backlog.add(end);
    if (accepting) {
      loop.later(this::acceptAll);
    }
  }

  private void acceptAll() {
    for (TcpEnd next = backlog.poll(); next != null; next = backlog.poll()) {
      SimChannel channel = new SimChannel(next, loop);
      channel.config().setAllocator(allocator);
      var _ = loop.register(channel);
      accepted.accept(channel);
    }
  }
}
