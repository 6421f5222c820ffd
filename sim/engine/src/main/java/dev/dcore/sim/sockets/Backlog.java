package dev.dcore.sim.sockets;

import dev.dcore.sim.threads.Order;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// A bound simulated TCP port, and its queue of connections that have not been accepted yet. As on
/// Linux, handshakes complete even while the process is paused.
final class Backlog {
  final SimTcp owner;
  final InetSocketAddress address;
  final SocketOptions options;
  private final Deque<TcpEnd> waiting = new ArrayDeque<>();
  private Runnable onConnected = () -> {};

  /// The capacity of the queue, or 0 if the socket is not listening yet.
  private int limit;

  private boolean bound = true;

  Backlog(SimTcp owner, InetSocketAddress address, SocketOptions options) {
    this.owner = owner;
    this.address = address;
    this.options = options;
  }

  /// Starts accepting connections into a queue of the given capacity.
  ///
  /// @param action a callback that runs for each new connection, and must not block
  void listen(int capacity, Runnable action) {
    Order.release(Order.NETWORK);
    limit = capacity;
    onConnected = action;
  }

  /// Frees the port and resets the queued connections.
  ///
  /// @return false if the port was already free
  boolean unbind() {
    Order.release(Order.NETWORK);
    boolean wasBound = bound;
    bound = false;
    owner.onUnbound(this);
    waiting.forEach(TcpEnd::abort);
    waiting.clear();
    return wasBound;
  }

  boolean isBound() {
    return bound;
  }

  Binding binding() {
    return Binding.of(address, options);
  }

  /// Whether this socket prevents another socket from binding as requested.
  boolean conflictsWith(Binding requested) {
    return bound && binding().conflictsWith(requested, listens());
  }

  boolean listens() {
    return bound && limit > 0;
  }

  boolean listensAt(InetSocketAddress target) {
    return listens() && (address.getAddress().isAnyLocalAddress() || address.equals(target));
  }

  boolean isFull() {
    return limit > 0 && waiting.size() >= limit;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  void add(TcpEnd end) {
    waiting.add(end);
    onConnected.run();
  }

  @Nullable TcpEnd poll() {
    return waiting.poll();
  }
}
