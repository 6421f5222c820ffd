package dev.dcore.sim.campaign.runner;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.monitoring.events.ApplicationFailure;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.monitoring.events.RunEnded;
import dev.dcore.sim.monitoring.events.Unexplored;
import dev.dcore.sim.monitoring.evidence.Evidence;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// Observes one run of a program, and collects what its outcome does not say.
public final class RunNotes implements Observer {
  private final Queue<String> applicationFailures = new ConcurrentLinkedQueue<>();
  private final Queue<String> warnings = new ConcurrentLinkedQueue<>();
  private final Queue<String> exemptions = new ConcurrentLinkedQueue<>();
  private volatile @Nullable Simulation simulation;
  private volatile Evidence evidence = new Evidence();

  /// Begins to observe a simulation that has not started yet.
  public void watch(Simulation next) {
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
    } else if (event instanceof RunEnded end) {
      evidence = end.evidence();
    } else if (event instanceof ApplicationFailure(String message)) {
      applicationFailures.add(message);
    }
  }

  long virtualNanos() {
    Simulation watched = simulation;
    return watched == null ? 0 : watched.queue().nowNanos();
  }

  /// Returns the result of a run whose verdict is left to the test that started it.
  public RunResult result(Map<FaultKind, Integer> faults) {
    Simulation ended = Objects.requireNonNull(simulation);
    return result(
        ended.seed(),
        new Simulated.Outcome(
            "",
            "",
            ended.traceHash(),
            virtualNanos(),
            ended.queue().executed(),
            faults,
            List.of()));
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
        evidence);
  }
}
