package dev.dcore.kernel.internal.ports;

/// Passes a node's answers and events to the application. Its methods run on the node's event loop,
/// so they must neither block nor call back into the node.
@FunctionalInterface
public interface Outlet {
  void deliver(Delivery delivery);

  /// Reports that an exception has stopped the node. Only the production event loop calls this; the
  /// simulated one does not.
  default void deliver(Delivery.Failed failed, Throwable cause) {
    deliver(failed);
  }

  /// Marks the end of a batch of deliveries. The production event loop calls this after each
  /// iteration; the simulated one never does.
  default void flush() {}
}
