package dev.dcore.bench.membership;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.sim.aggregation.AggregateSpread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Measures the convergence time and traffic of a gossip aggregate, in the simulator.
public final class SimulatedAggregates {
  private static final List<Integer> NODES = List.of(25, 1_000);
  private static final long SEED = 1;
  private static final int CHANGES = 5;
  private static final Duration TRAFFIC_PERIOD = Duration.ofSeconds(10);

  private SimulatedAggregates() {}

  /// Runs the measurements, and returns the result rows for the `aggregates` section of `dcore
  /// bench all`.
  public static List<Row> measure(Extent extent, Consumer<String> progress) {
    List<Row> rows = new ArrayList<>();
    for (int fullSize : NODES) {
      int nodes = extent.nodes(fullSize);
      progress.accept(nodes + " simulated nodes");
      AggregateSpread cluster = new AggregateSpread(nodes, SEED);
      String name = nodes + " nodes, aggregate, ";
      // publish() makes every member publish a value. It returns how many seconds pass until the
      // members' estimates of the sum converge.
      rows.add(row(name + "first values", "s", List.of(cluster.publish(1))));
      List<Double> changes = new ArrayList<>();
      for (int i = 1; i <= extent.rounds(CHANGES); i++) {
        changes.add(cluster.publish(1 << i));
      }
      rows.add(row(name + "changed values", "s", changes));
      List<Double> sent = cluster.traffic(TRAFFIC_PERIOD).stream().map(each -> each / 1e3).toList();
      rows.add(row(name + "sent by a member", "kB/s", sent));
      // Kill a tenth of the members, and measure how long the sum takes to converge again.
      rows.add(row(name + "a tenth killed", "s", List.of(cluster.killATenth())));
    }
    return rows;
  }

  private static Row row(String name, String unit, List<Double> samples) {
    return Row.of(Figure.atMost(name, unit, Figure.NONE), new Samples(samples));
  }
}
