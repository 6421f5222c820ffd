package dev.dcore.sim.scenario;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A test of a cluster under faults. Workloads and nemeses (fault injectors) run for a period, then
/// the faults end and the checkers verify the outcome. Workloads and nemeses start, and checkers
/// run, in the order in which they were added. Confined to one thread.
///
/// ```java
/// Scenario scenario =
///     new Scenario()
///         .workload(timeline -> timeline.repeat(Duration.ofMillis(200), draw -> ...))
///         .nemesis(Nemesis.RANDOM)
///         .checker(() -> lost.isEmpty() ? List.of() : List.of("lost writes: " + lost));
/// cluster.run(scenario, Duration.ofSeconds(30));
/// ```
@Api
public final class Scenario {
  private final List<Consumer<Faults>> startActions = new ArrayList<>();
  private final List<Nemesis> eventListeners = new ArrayList<>();
  private final List<Checker> checkers = new ArrayList<>();

  /// Creates a scenario with no workloads, nemeses or checkers.
  public Scenario() {}

  /// Adds a workload, and returns this scenario.
  public Scenario workload(Workload workload) {
    startActions.add(workload::start);
    return this;
  }

  /// Adds a nemesis, and returns this scenario.
  public Scenario nemesis(Nemesis nemesis) {
    startActions.add(nemesis::start);
    if (!nemesis.equals(Nemesis.RANDOM)) { // RANDOM ignores events, and observing is slow.
      eventListeners.add(nemesis);
    }
    return this;
  }

  /// Adds a checker, and returns this scenario.
  public Scenario checker(Checker checker) {
    checkers.add(checker);
    return this;
  }

  /// @hidden
  @Internal
  public boolean hasChecker() {
    return !checkers.isEmpty();
  }

  /// Runs the scenario, and returns the violations of all checkers.
  ///
  /// @param advance an action that advances virtual time until the faults have ended
  /// @hidden
  @Internal
  public List<String> run(Faults faults, Runnable advance) {
    if (!eventListeners.isEmpty()) {
      Observer events = new EventForwarder(faults, List.copyOf(eventListeners));
      faults.simulation.observe(Observer.both(faults.simulation.observer(), events));
    }
    startActions.forEach(start -> start.accept(faults));
    advance.run();
    List<String> violations = new ArrayList<>();
    checkers.forEach(checker -> violations.addAll(checker.check()));
    return violations;
  }

  private record EventForwarder(Faults faults, List<Nemesis> nemeses) implements Observer {
    @Override
    public void traced(SimProcess process, TraceEvent event) {
      for (Nemesis nemesis : nemeses) {
        nemesis.onEvent(faults, process, event);
      }
    }
  }
}
