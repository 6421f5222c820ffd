package dev.dcore.sim.monitoring.events;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;

/// Reports that an application, a process, a thread or an external call has failed. The event
/// appears in the run's timeline, but does not fail the run and is not part of its trace.
///
/// @param name the message, which names the application, the exception and the line that threw it
public record ApplicationFailure(String name) implements TraceEvent {
  public ApplicationFailure {
    name = ShownText.inline(name);
  }

  @Override
  public Level level() {
    return Level.WARNING;
  }

  @Override
  public void describe(TraceFields fields) {
    // There are no fields: the name is the whole message.
  }
}
