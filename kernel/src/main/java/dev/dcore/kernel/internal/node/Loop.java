package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.monitoring.TraceEvent;

/// The interface between a node's event loop and the components that run on it. They can read the
/// current time, emit results and trace events, and halt the node. [NodeRuntime] implements it. All
/// calls come from the loop's thread.
interface Loop {
  /// Returns the wall-clock time in milliseconds since 1970.
  long wallMillis();

  long nowNanos();

  /// Hands a result or an event to the application.
  void deliver(Delivery delivery);

  void trace(TraceEvent event);

  /// Stops the node.
  ///
  /// @param reason one sentence for the operator
  void halt(String reason);

  /// Returns whether the node has halted. Components check this before each side effect, which also
  /// lets the simulator inject a crash between two effects.
  boolean stopsHere();
}
