package dev.dcore.sim.story;

import dev.dcore.kernel.base.ShownText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;
import java.util.List;

/// Reports a request, commit or file operation that a run reached while faults were aimed. It is
/// not part of the run's trace.
///
/// @param name the same text in every run, such as `app commits on db:5432 at Bank.java:27`
/// @param possible the faults that could have struck there, such as `lost reply`
/// @param met those that did strike
public record PlaceReached(String name, List<String> possible, List<String> met)
    implements TraceEvent {
  public PlaceReached {
    name = ShownText.of(name);
    possible = List.copyOf(possible);
    met = List.copyOf(met);
  }

  @Override
  public Level level() {
    return Level.DETAIL;
  }

  @Override
  public void describe(TraceFields fields) {}
}
