package dev.dcore.sim.story;

import dev.dcore.kernel.base.ShownText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;

/// An application, a process, a thread or an outside call has failed. That does not fail the run,
/// and is no part of its trace.
///
/// @param name the application, the exception and the line that threw it
public record ApplicationFailure(String name) implements TraceEvent {
  public ApplicationFailure {
    name = ShownText.of(name);
  }

  @Override
  public Level level() {
    return Level.WARNING;
  }

  @Override
  public void describe(TraceFields fields) {
    // The words are all of it.
  }
}
