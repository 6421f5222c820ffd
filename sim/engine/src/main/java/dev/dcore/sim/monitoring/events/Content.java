package dev.dcore.sim.monitoring.events;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;
import java.util.function.Supplier;

/// An event that carries the data that a simulated program sends, writes to a file or prints. The
/// determinism check uses it to compare two runs. It is not part of the run's trace.
///
/// @param name a verb for the operation, such as `sends`
/// @param text a supplier of the data, with one character per byte. It returns an empty string if
///   there is nothing to compare. It is expensive, and is valid only while an observer handles the
///   event
public record Content(String machine, String name, Supplier<String> text) implements TraceEvent {
  @Override
  public Level level() {
    return Level.STEP;
  }

  @Override
  public void describe(TraceFields fields) {
    fields.field("machine", machine).field("text", text.get());
  }
}
