package dev.dcore.sim.transport;

import dev.dcore.kernel.transport.Address;
import org.jspecify.annotations.Nullable;

/// Maps the addresses of the [SimNetwork] to their listeners. Every datagram needs a lookup, so
/// this is a custom open-addressing hash table. Comparing keys is cheap, because a lookup nearly
/// always uses the very address object that is stored.
final class Hosts {
  /// The entry for one address. It survives restarts, and is never removed.
  static final class Host {
    final Address address;
    private Endpoint lastListener;
    private int startCount;

    /// The queues for the listener's datagrams while the simulation holds them back, or null at all
    /// other times.
    @Nullable PausedSockets paused;

    private Host(Address address, Endpoint first) {
      this.address = address;
      this.lastListener = first;
    }

    /// The index of the process that listens or listened here.
    int index() {
      return lastListener.index();
    }

    /// The number of times that a process began to listen here.
    int startCount() {
      return startCount;
    }

    /// The process that listens here now, or null.
    @Nullable Endpoint listener() {
      return lastListener.alive() ? lastListener : null;
    }
  }

  private @Nullable Host[] table = new Host[64];
  private int used;

  /// Returns the entry for the address, or null if no process has ever listened on it.
  @Nullable Host find(Address address) {
    return table[slot(address)];
  }

  /// Registers the endpoint as the current listener at its address, and returns the address's
  /// entry.
  Host open(Endpoint endpoint) {
    int slot = slot(endpoint.address());
    Host host = table[slot];
    if (host == null) {
      host = new Host(endpoint.address(), endpoint);
      table[slot] = host;
      used++;
      if (2 * used > table.length) {
        grow();
      }
    }
    host.lastListener = endpoint;
    host.startCount++;
    return host;
  }

  /// Returns the slot that holds this address, or else the empty slot in which to insert it.
  private int slot(Address address) {
    int hash = address.hashCode();
    int slot = (hash ^ hash >>> 16) & (table.length - 1);
    Host host = table[slot];
    while (host != null && !host.address.equals(address)) {
      slot = (slot + 1) & (table.length - 1);
      host = table[slot];
    }
    return slot;
  }

  private void grow() {
    @Nullable Host[] old = table;
    table = new Host[2 * old.length];
    for (Host host : old) {
      if (host != null) {
        table[slot(host.address)] = host;
      }
    }
  }
}
