package dev.dcore.sim.transport;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;

/// A listener at an address of the simulated network. It represents one process from its start
/// until it stops.
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public interface Endpoint {
  Address address();

  /// Returns this endpoint's label, in the form `MACHINE:PORT`. The simulator derives the
  /// endpoint's random number streams from it.
  default String label() {
    return address().toString();
  }

  /// Returns the process's index. The network uses it to look up link delays and partitions.
  int index();

  /// Returns whether the process is still running. A paused process is alive.
  boolean alive();

  void receive(TransportEvent event);

  /// Returns whether this endpoint accepts streams from the peer and opens streams to it. This
  /// models certificate validation.
  default boolean trusts(Endpoint peer) {
    return true;
  }
}
