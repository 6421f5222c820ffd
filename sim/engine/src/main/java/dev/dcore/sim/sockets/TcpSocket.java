package dev.dcore.sim.sockets;

import static java.nio.channels.SelectionKey.OP_ACCEPT;
import static java.nio.channels.SelectionKey.OP_CONNECT;
import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;

import dev.dcore.sim.threads.Home;
import dev.dcore.sim.threads.Stacks;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A simulated TCP socket: either a listener ([Backlog]) or one end of a connection ([TcpEnd]).
final class TcpSocket extends SimSocket {
  /// The simulated process that is notified if this socket tries to connect to something outside
  /// the simulation. Null if the socket belongs to dcore's own node code.
  private final @Nullable Home home;

  private @Nullable Backlog port;
  private @Nullable TcpEnd end;
  private boolean inputShut;

  TcpSocket(SimTcp owner, SocketOptions options, @Nullable Home home) {
    super(owner, options);
    this.home = home;
  }

  private TcpEnd end() throws SocketException {
    if (end == null) {
      throw new SocketException("Transport endpoint is not connected");
    }
    return end;
  }

  @Override
  void bind(InetSocketAddress requested) throws IOException {
    port = owner.bind(requested, options);
  }

  /// Starts listening. As on Linux, the queue holds one more connection than the requested backlog.
  void listen(int backlog) throws IOException {
    port = port == null ? owner.bind(local(), options) : port;
    if (!owner.host().tcpPorts.mayListen(port)) {
      throw new BindException("Address already in use");
    }
    port.listen(Math.clamp(backlog + 1L, 1, Integer.MAX_VALUE), this::onChange);
  }

  /// Accepts the next pending connection.
  ///
  /// @return its socket, or null if no connection is pending
  @Nullable TcpSocket accept() {
    TcpEnd next = port == null ? null : port.poll();
    if (next == null) {
      return null;
    }
    TcpSocket accepted = new TcpSocket(owner, next.options, home);
    accepted.adopt(next);
    next.followPeer();
    return accepted;
  }

  private void adopt(TcpEnd endpoint) {
    end = endpoint;
    endpoint.onChange(this::onChange);
  }

  @Override
  int connect(InetSocketAddress peer) throws IOException {
    Host target = owner.network().route(owner.host(), peer.getAddress());
    if (home != null && target == null) {
      SimTcp.onUnknownHost(home, "connects to " + peer.getHostString());
      throw new SocketException("Network is unreachable");
    }
    if (home != null && owner.host().isShared() && !isSimulatedServer(target, peer.getPort())) {
      home.warn(
          Stacks.line(Thread.currentThread().getStackTrace())
              + " connects to a local port that nothing in this run has bound: if it needs a"
              + " server there, start that inside the run");
    }
    owner.requireRunning();
    adopt(TcpEnd.to(owner, peer, port == null ? 0 : port.address.getPort(), options));
    return UNAVAILABLE;
  }

  /// Whether the target is a simulated server. On the test's own host, a port that the run has
  /// never bound may belong to a real server, which the run cannot reach.
  private static boolean isSimulatedServer(@Nullable Host target, int portNumber) {
    return target != null && (!target.isShared() || target.tcpPorts.wasEverBound(portNumber));
  }

  boolean isConnected() throws IOException {
    return end().isEstablished();
  }

  InetSocketAddress remote() throws SocketException {
    return end().remote();
  }

  int available() {
    return end == null ? 0 : end.available();
  }

  @Override
  byte @Nullable [] read(int maxBytes) throws IOException {
    byte[] bytes = new byte[Math.min(maxBytes, available())];
    int count = inputShut ? -1 : end().read(bytes, 0, bytes.length);
    return count == 0
        ? null
        : count == bytes.length ? bytes : Arrays.copyOf(bytes, Math.max(0, count));
  }

  @Override
  int write(byte[] bytes) throws IOException {
    int count = end().write(bytes, 0, bytes.length);
    return count == 0 && bytes.length > 0 ? UNAVAILABLE : count;
  }

  int writeUrgent(byte data) throws IOException {
    return end().writeUrgent(data) ? 1 : UNAVAILABLE;
  }

  void shutdown(boolean input, boolean output) {
    inputShut |= input;
    if (output && end != null) {
      end.shutdownOutput();
    }
    onChange();
  }

  @Override
  int ready() {
    if (end == null) {
      return port != null && !port.isEmpty() ? OP_ACCEPT : 0;
    }
    end.followPeer();
    if (end.isBroken()) {
      return ALL_OPERATIONS;
    }
    return (end.readWouldBlock() && !inputShut ? 0 : OP_READ)
        | (end.isConnected() ? OP_CONNECT : 0)
        | (end.isWritable() ? OP_WRITE : 0);
  }

  @Override
  @Nullable InetSocketAddress bound() {
    return end != null ? end.local() : port != null ? port.address : null;
  }

  @Override
  void close() {
    if (port != null) {
      boolean _ = port.unbind();
    }
    if (end != null) {
      end.closeOrAbort();
    }
  }

  /// Waits until the peer has acknowledged all data, or until the `SO_LINGER` timeout expires. Call
  /// it after [#close].
  void linger() {
    long left = TimeUnit.SECONDS.toNanos(options.number("SO_LINGER"));
    long deadline = owner.network().queue().nowNanos() + left;
    while (left > 0 && end != null && end.hasUnacknowledged()) {
      blocked.await(left, false);
      left = deadline - owner.network().queue().nowNanos();
    }
  }

  @Override
  void option(String name, @Nullable Object value) throws IOException {
    super.option(name, value);
    if (end != null) {
      end.onOptionsChanged();
    }
  }
}
