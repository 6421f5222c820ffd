package dev.dcore.sim.sockets;

import dev.dcore.sim.threads.OpenDescriptors;
import java.nio.channels.SelectableChannel;
import java.util.ArrayList;
import java.util.List;

/// A simulated socket or pipe end, on which threads and selectors can wait.
abstract class Pollable {
  final Waiters blocked = new Waiters();
  final OpenDescriptors.Descriptor descriptor = OpenDescriptors.open();

  /// The wait queue of each selector that this object is registered with.
  final List<Waiters> selecting = new ArrayList<>();

  /// Returns the operations that would not block right now, as a bit mask of `SelectionKey`
  /// constants.
  abstract int ready();

  final void onChange() {
    blocked.wake();
    selecting.forEach(Waiters::wake);
  }

  /// Called once the channel is closed and deregistered from all selectors.
  abstract void release(SelectableChannel channel);
}
