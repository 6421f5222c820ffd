package dev.dcore.postgres;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.monitoring.events.Unexplored;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.service.Trial;
import java.util.ArrayList;
import java.util.List;

/// What a run has reported besides its outcome.
final class Notes implements Observer {
  final List<String> warnings = new ArrayList<>();
  final List<String> gaps = new ArrayList<>();

  Trial trial() {
    return new Trial(
        1, 0, FaultChoice.DRAWN, run -> run.observe(Observer.both(run.observer(), this)));
  }

  @Override
  public void noted(TraceEvent event) {
    if (event instanceof Caveat(String warning, _, _)) {
      warnings.add(warning);
    } else if (event instanceof Unexplored(String gap)) {
      gaps.add(gap);
    }
  }
}
