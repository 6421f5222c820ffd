package dev.dcore.sim.transport;

import java.util.ArrayDeque;
import java.util.Deque;

/// Queues a process's inbound and outbound datagrams while its sockets are paused by
/// [SimNetwork#holdMessages].
final class PausedSockets {
  /// Maximum number of queued inbound datagrams. Further datagrams are dropped, as by a full socket
  /// buffer.
  private static final int INBOUND_MAX = 256;

  private final Deque<Runnable> inbound = new ArrayDeque<>();
  private final Deque<Runnable> outbound = new ArrayDeque<>();

  void receive(Runnable delivery) {
    if (inbound.size() < INBOUND_MAX) {
      inbound.add(delivery);
    }
  }

  void send(Runnable sending) {
    outbound.add(sending);
  }

  /// Releases all queued datagrams. The outbound ones go first, so that they precede any replies to
  /// the inbound ones.
  void release() {
    outbound.forEach(Runnable::run);
    inbound.forEach(Runnable::run);
  }
}
