package dev.dcore.sim.service;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.sim.base.Parameters;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.check.model.Subject;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One simulation run with one seed. It is passed to a method that defines what to run and what
/// must hold:
///
/// ```java
/// static void simulate(Trial trial) {
///   SimulatedCluster cluster = trial.start(Greetings::new);
///   cluster.always("...", () -> ...);
///   cluster.runWithFaults(Duration.ofSeconds(30));
/// }
/// ```
///
/// `dcore sim run` calls such a method once for each seed, on several threads.
@Api
public final class Trial {
  private final long seed;
  private final int nodes;
  private final FaultChoice faults;
  private final RunChoices choices;
  private final Consumer<Simulation> beforeStart;
  private Parameters parameters = new Parameters(Collections.emptyMap());
  private @Nullable Subject subject;
  private @Nullable SimulatedCluster cluster;
  private boolean onlyLists;

  /// Creates a trial.
  ///
  /// @param nodes the number of nodes in the cluster
  /// @param faults the faults that [SimulatedCluster#runWithFaults] injects
  /// @param beforeStart a callback that receives each simulation before it starts
  ///
  /// @hidden
  @Internal
  public Trial(long seed, int nodes, FaultChoice faults, Consumer<Simulation> beforeStart) {
    this(seed, nodes, faults, RunChoices.plain(), beforeStart);
  }

  /// Like the other constructor, but `choices` may override some of the run's random decisions.
  ///
  /// @hidden
  @Internal
  public Trial(
      long seed,
      int nodes,
      FaultChoice faults,
      RunChoices choices,
      Consumer<Simulation> beforeStart) {
    this.seed = seed;
    this.nodes = nodes;
    this.faults = faults;
    this.choices = choices;
    this.beforeStart = beforeStart;
  }

  /// Creates a trial in which the seed decides which faults are injected.
  Trial(long seed, int nodes) {
    this(seed, nodes, FaultChoice.DRAWN, _ -> {});
  }

  /// Returns a trial for the model checker. It runs nothing, and only records the declared services
  /// and properties in `subject`.
  static Trial declaring(Subject subject, int nodes) {
    Trial trial = new Trial(0, nodes);
    trial.subject = subject;
    return trial;
  }

  /// Returns whether this trial belongs to a [ModelCheck] instead of a simulation. A protocol can
  /// then use a smaller workload, to keep the search feasible.
  public boolean exhaustive() {
    return subject != null;
  }

  /// Returns the seed that determines this run.
  ///
  /// @throws NotCheckable during a [ModelCheck]. If the setup could depend on the seed, the check
  ///   would cover only one of the possible setups
  public long seed() {
    if (exhaustive()) {
      throw new NotCheckable("simulate reads the seed, but a model check has no seed");
    }
    return seed;
  }

  /// Returns the number of nodes that [#start] and [#replicated] start.
  public int nodes() {
    return nodes;
  }

  /// Returns this run's value of `--vary NAME=…`, or `defaultValue` if the option is absent.
  ///
  /// @throws IllegalArgumentException if the value is not an integer
  public long parameter(String name, long defaultValue) {
    return parameters.get(name, defaultValue);
  }

  /// Like [#parameter(String, long)], for a duration such as `500ms`.
  ///
  /// @throws IllegalArgumentException if the value is not a duration
  public Duration parameter(String name, Duration defaultValue) {
    return parameters.get(name, defaultValue);
  }

  /// Sets the values of the parameters, and returns this trial.
  ///
  /// @hidden
  @Internal
  public Trial with(Map<String, String> values) {
    parameters = new Parameters(values);
    return this;
  }

  /// Returns the names that have been passed to `parameter`.
  ///
  /// @hidden
  @Internal
  public Set<String> asked() {
    return parameters.asked();
  }

  /// Returns the services that `simulate` would start on this many nodes. The method is cut short
  /// at that point, and nothing is simulated.
  ///
  /// @throws IllegalArgumentException if it starts no cluster, or replicates a state machine
  /// @hidden
  @Internal
  public static List<Service.Factory> servicesOf(Consumer<Trial> simulate, int nodes) {
    Trial trial = new Trial(0, nodes);
    trial.onlyLists = true;
    try {
      simulate.accept(trial);
    } catch (CutShort cut) {
      return List.of((Service.Factory[]) cut.found);
    }
    throw new IllegalArgumentException("simulate starts no cluster: it needs trial.start(…)");
  }

  /// Starts a cluster like [SimulatedCluster#start].
  public SimulatedCluster start(Service.Factory... services) {
    return begin(null, services);
  }

  /// Starts a cluster like [SimulatedCluster#replicated(long, int, Supplier, Service.Factory...)].
  public SimulatedCluster replicated(
      Supplier<? extends StateMachine> machine, Service.Factory... services) {
    return begin(machine, services);
  }

  private SimulatedCluster begin(
      @Nullable Supplier<? extends StateMachine> machine, Service.Factory... services) {
    if (onlyLists && machine != null) {
      throw new IllegalArgumentException(
          "a state machine is deployed by an Application, not by trial.replicated");
    } else if (onlyLists) {
      throw new CutShort(services);
    }
    SimulatedCluster newCluster = new SimulatedCluster(this, machine, subject);
    cluster = newCluster; // Assign first, so that cluster() works even if the start fails.
    return newCluster.start(List.of(services));
  }

  /// Returns the most recently started cluster, or null if there is none.
  public @Nullable SimulatedCluster cluster() {
    return cluster;
  }

  /// @hidden
  @Internal
  public FaultChoice faults() {
    return faults;
  }

  /// @hidden
  @Internal
  public RunChoices choices() {
    return choices;
  }

  /// Returns the callback that receives each simulation before it starts.
  ///
  /// @hidden
  @Internal
  public Consumer<Simulation> watch() {
    return beforeStart;
  }
}
