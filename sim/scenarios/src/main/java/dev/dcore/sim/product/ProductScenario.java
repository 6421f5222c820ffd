package dev.dcore.sim.product;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.loading.ProductPoints;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.service.Trial;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Simulates the whole product. Complete nodes run applications that use locks, keys, queues,
/// topics, channels, resources, settings and service discovery, while faults occur and an operator
/// performs maintenance. After the faults end, all work must complete.
@Internal
public final class ProductScenario {
  public static final String NAME = "cluster";

  /// The name of the scenario that [#ofEtcd] creates.
  public static final String ETCD = "etcd";

  /// Minimum cluster size. A smaller cluster cannot survive the loss of a node.
  public static final int NODES_MIN = 3;

  /// The parameters of one run.
  ///
  /// @param nodes the number of nodes with a replica, at least 3. Some runs add a member without a
  ///   replica
  /// @param faultNanos the length of the period with faults and maintenance, or 0 to disable both
  /// @param runNanos the minimum time for which the applications run
  /// @param swarm whether to use swarm testing, in which each seed selects a random subset of the
  ///   workloads, maintenance procedures and faults
  public record Settings(long seed, int nodes, long faultNanos, long runNanos, boolean swarm) {
    /// Returns settings with all workloads, procedures and faults.
    public static Settings of(long seed, int nodes) {
      return new Settings(seed, nodes, Duration.ofSeconds(25).toNanos(), 0, false);
    }

    /// Returns settings for swarm testing: the seed selects the workloads, procedures and faults.
    public static Settings swarm(long seed, int nodes) {
      return new Settings(seed, nodes, of(seed, nodes).faultNanos, 0, true);
    }
  }

  private final String name;
  private final Settings settings;
  private final RunChoices choices;
  private boolean preempts;
  private @Nullable ProductRun run;

  public ProductScenario(Settings settings, RunChoices choices) {
    this(NAME, settings, choices);
  }

  private ProductScenario(String name, Settings settings, RunChoices choices) {
    this.name = name;
    this.settings = settings;
    this.choices = choices;
  }

  /// Returns a scenario with the same nodes and faults, but with clients of etcd's API instead of
  /// the applications.
  public static ProductScenario ofEtcd(Settings settings, RunChoices choices) {
    return new ProductScenario(ETCD, settings, choices);
  }

  /// Enables random preemption of the nodes' threads, as `dcore sim` does.
  ///
  /// @return this scenario
  public ProductScenario withPreemption() {
    preempts = true;
    return this;
  }

  /// Runs the scenario. Call it only once.
  public RunResult run() {
    return run(_ -> {});
  }

  /// Like [#run()], but lets the caller observe the simulation.
  ///
  /// @param beforeStart receives the simulation before it starts
  public RunResult run(Consumer<Simulation> beforeStart) {
    return run(beforeStart, name.equals(ETCD) ? ProductRun::etcd : _ -> {});
  }

  /// Runs the scenario, after letting `customize` adjust the run.
  RunResult run(Consumer<Simulation> beforeStart, Consumer<ProductRun> customize) {
    if (preempts) {
      ProductPoints.install(World.HOOKS);
    }
    Trial trial = new Trial(settings.seed, settings.nodes, FaultChoice.DRAWN, choices, beforeStart);
    RunResult result =
        Simulated.result(
            trial,
            () -> {
              if (preempts) {
                World.current().preemptNodes();
              }
              run = new ProductRun(settings);
              if (preempts) {
                run.addSchedule();
              }
              customize.accept(run);
              run.run();
            });
    Map<String, Integer> faults = new LinkedHashMap<>();
    result.faults().forEach((kind, n) -> faults.put(Faults.label(kind), n));
    Map<String, Object> figures = new LinkedHashMap<>();
    if (run != null) {
      faults.putAll(run.procedures());
      figures.put("work", run.work());
    }
    figures.put("faults", faults);
    return result.with(figures);
  }
}
