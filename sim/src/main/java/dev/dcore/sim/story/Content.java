package dev.dcore.sim.story;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;
import java.util.function.Supplier;

/// What a program sends, writes to a file or prints. It is no part of the run's trace, and only a
/// check of determinism reads it.
///
/// @param name a verb, such as `sends`
/// @param text has one character for each byte. It is costly, and valid only while the event is
///   being observed. It is empty if there is nothing to compare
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
