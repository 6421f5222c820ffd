package dev.dcore.sim.measure;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/// Measures how long a cluster takes to form. All nodes start at once and join through one seed
/// node, without faults. The run ends when all have the same, complete member list.
@Internal
public final class BootstrapScenario {
  public static final String NAME = "bootstrap";
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private BootstrapScenario() {}

  /// Runs the scenario, and passes the simulation to `watch` before it starts.
  public static RunResult run(
      long seed, int nodes, RunChoices choices, Consumer<Simulation> watch) {
    MeasuredCluster cluster = new MeasuredCluster(seed, nodes, SwimConfig.DEFAULT, choices);
    Traffic traffic = new Traffic();
    Simulation simulation = cluster.simulation();
    simulation.network().tap(traffic);
    watch.accept(simulation);
    OptionalLong elapsedNanos = cluster.bootstrap(LIMIT.toNanos());
    Map<String, Object> figures = new LinkedHashMap<>();
    elapsedNanos.ifPresent(nanos -> figures.put("bootstrapSeconds", nanos / 1e9));
    figures.put("bytesPerNode", traffic.bytes() / nodes);
    figures.put("datagrams", traffic.datagrams());
    figures.put("streams", traffic.streams());
    List<String> violations =
        elapsedNanos.isPresent()
            ? List.of()
            : List.of("the views did not converge within " + LIMIT.toSeconds() + " s");
    return RunResult.of(simulation, RunResult.Verdict.of(violations, null), figures);
  }
}
