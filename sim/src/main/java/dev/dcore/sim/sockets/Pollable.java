package dev.dcore.sim.sockets;

import java.nio.channels.SelectableChannel;
import java.util.ArrayList;
import java.util.List;

/// What threads and selectors wait for: a socket, or one end of a pipe.
abstract class Pollable {
  final Waiters blocked = new Waiters();

  /// Those of the selectors that it is registered with.
  final List<Waiters> selecting = new ArrayList<>();

  /// The operations of a `SelectionKey` that would not block.
  abstract int ready();

  final void onChange() {
    blocked.wake();
    selecting.forEach(Waiters::wake);
  }

  /// Its channel is closed, and the last selector has dropped it.
  abstract void release(SelectableChannel channel);
}
