package dev.dcore.sim.monitoring.events;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;

/// Reports that a run met code which the simulator exempts from a rule. Unlike a [Caveat], it has
/// no remedy, so the summary only lists it. It is not part of the run's trace.
///
/// @param name what was not explored, such as `races inside org.slf4j`
public record Unexplored(String name) implements TraceEvent {
  public Unexplored {
    name = ShownText.of(name);
  }

  @Override
  public Level level() {
    return Level.DETAIL;
  }

  @Override
  public void describe(TraceFields fields) {}
}
