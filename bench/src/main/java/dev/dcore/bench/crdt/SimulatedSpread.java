package dev.dcore.bench.crdt;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.sim.leaderless.CrdtSpread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Measures in the simulator how updates spread in clusters that are too large for one machine.
final class SimulatedSpread {
  private static final List<Integer> NODES = List.of(25, 500);
  private static final long SEED = 1;

  private record UpdateRate(String name, int updates, Duration interval) {}

  /// Two update rates: at the low rate each update is sent separately, and at the high rate updates
  /// can be batched.
  private static final List<UpdateRate> RATES =
      List.of(
          new UpdateRate("1 update a second", 10, Duration.ofSeconds(1)),
          new UpdateRate("1000 updates a second", 200, Duration.ofMillis(1)));

  private SimulatedSpread() {}

  static List<Row> measure(Extent extent, Consumer<String> progress) {
    List<Row> rows = new ArrayList<>();
    for (int unscaledNodes : NODES) {
      int nodes = extent.nodes(unscaledNodes);
      progress.accept(nodes + " simulated nodes");
      CrdtSpread cluster = new CrdtSpread(nodes, SEED);
      for (UpdateRate rate : RATES) {
        CrdtSpread.Result result = cluster.measure(rate.updates, rate.interval);
        String name = nodes + " nodes, " + rate.name + ", ";
        List<Double> millis = result.secondsToConverge().stream().map(s -> s * 1e3).toList();
        // Report the messages per update, the bytes per update, and the convergence time.
        rows.add(row(name + "messages an update", "messages", List.of(result.messagesPerUpdate())));
        rows.add(row(name + "bytes an update", "kB", List.of(result.bytesPerUpdate() / 1e3)));
        rows.add(row(name + "time to converge", "ms", millis));
      }
    }
    return rows;
  }

  private static Row row(String name, String unit, List<Double> samples) {
    return Row.of(Figure.atMost(name, unit, Figure.NONE), new Samples(samples));
  }
}
