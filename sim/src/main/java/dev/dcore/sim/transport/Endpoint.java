package dev.dcore.sim.transport;

import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.TransportEvent;

/// A listener at an address of the simulated network: one life of one process.
public interface Endpoint {
  Address address();

  /// Names its draws: the machine, a colon and the port.
  default String label() {
    return address().toString();
  }

  /// A small number that is the process's own, for the link's fixed delay and for partitions.
  int index();

  /// Whether this life still goes on. A paused process is alive.
  boolean alive();

  void receive(TransportEvent event);

  /// Whether it takes streams from that one and opens streams to it, as certificates decide.
  default boolean trusts(Endpoint peer) {
    return true;
  }
}
