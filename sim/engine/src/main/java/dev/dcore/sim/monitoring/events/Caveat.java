package dev.dcore.sim.monitoring.events;

import dev.dcore.kernel.base.ShownText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;

/// A warning about something that could keep the simulation from finding a bug. This event is shown
/// to the user, but is not part of the run's trace.
///
/// @param name the text of the warning, which gives the cause and the remedy in one sentence. The
///   report of a data race has further lines
public record Caveat(String name) implements TraceEvent {
  public Caveat {
    name = ShownText.lines(name);
  }

  @Override
  public Level level() {
    return Level.DETAIL;
  }

  @Override
  public void describe(TraceFields fields) {
    // There are no fields: the name is the whole message.
  }
}
