package dev.dcore.sim.monitoring.events;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;
import dev.dcore.sim.monitoring.evidence.Evidence;
import java.time.Instant;

/// Reports the end of a program's run. It is not part of the run's trace.
///
/// @param date what the test's wall clock shows
public record RunEnded(Instant date, Evidence evidence) implements TraceEvent {
  @Override
  public String name() {
    return "run-ended";
  }

  @Override
  public Level level() {
    return Level.DETAIL;
  }

  @Override
  public void describe(TraceFields fields) {}
}
