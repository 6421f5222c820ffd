package dev.dcore.sim.monitoring.events;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;

/// A timeline event: a packet from or to a simulated process has arrived, or was lost.
///
/// @param from the index of the sending machine, or negative for the simulated program's `main`
/// @param to the index of the receiving machine, or negative for `main`
/// @param name a summary of the content, such as `GET /orders`
/// @param level the event's importance, which is `NOTABLE` for an HTTP request or response
public record Traffic(int from, int to, long sentNanos, boolean lost, String name, Level level)
    implements TraceEvent {
  public Traffic {
    name = ShownText.inline(name);
  }

  @Override
  public void describe(TraceFields fields) {
    // There are no fields to add, because the name already describes the event.
  }
}
