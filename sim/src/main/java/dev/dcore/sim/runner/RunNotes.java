package dev.dcore.sim.runner;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.story.ApplicationFailure;
import dev.dcore.sim.story.Caveat;
import dev.dcore.sim.story.Unexplored;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// Observes one run of a program, and collects what its outcome does not say.
final class RunNotes implements Observer {
  private final Queue<String> applicationFailures = new ConcurrentLinkedQueue<>();
  private final Queue<String> warnings = new ConcurrentLinkedQueue<>();
  private final Queue<String> exemptions = new ConcurrentLinkedQueue<>();
  private volatile @Nullable Simulation simulation;

  /// Begins to observe a simulation that has not started yet.
  void watch(Simulation next) {
    simulation = next;
    next.observe(Observer.both(next.observer(), this));
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    if (event instanceof ApplicationFailure(String message)) {
      applicationFailures.add(message);
    }
  }

  @Override
  public void noted(TraceEvent event) {
    if (event instanceof Caveat(String message)) {
      warnings.add(message);
    } else if (event instanceof Unexplored(String gap)) {
      exemptions.add(gap);
    } else if (event instanceof ApplicationFailure(String message)) {
      applicationFailures.add(message);
    }
  }

  long virtualNanos() {
    Simulation watched = simulation;
    return watched == null ? 0 : watched.queue().nowNanos();
  }

  /// Combines the notes with the run's outcome.
  RunResult result(long seed, Simulated.Outcome outcome) {
    Simulation watched = simulation;
    boolean wasAbandoned = outcome.traceHash().isEmpty();
    return new RunResult(
        seed,
        outcome.why().isEmpty() ? null : outcome.why(),
        outcome.details(),
        wasAbandoned,
        outcome.traceHash(),
        outcome.nanos(),
        watched != null && !watched.processes().isEmpty(),
        outcome.faults(),
        List.copyOf(applicationFailures),
        List.copyOf(warnings),
        List.copyOf(exemptions),
        outcome.lately(),
        Collections.emptyMap());
  }
}
