package dev.dcore.sim.transport;

import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.time.Event;

/// A datagram in flight on the [SimNetwork]. The event runs when it arrives.
final class Datagram extends Event {
  private final Address from;
  private final Hosts.Host to;
  private final byte[] frame;

  Datagram(Address from, Hosts.Host to, byte[] frame) {
    this.from = from;
    this.to = to;
    this.frame = frame;
  }

  /// Delivers the datagram to the process that now listens at the address, even if that process
  /// started after the datagram was sent. If the host's sockets are paused, delivery waits until
  /// they resume.
  @Override
  protected void run() {
    PausedSockets paused = to.paused;
    if (paused != null) {
      paused.receive(this::run);
      return;
    }
    Endpoint listener = to.listener();
    if (listener != null) {
      listener.receive(new TransportEvent.DatagramReceived(from, frame));
    }
  }
}
