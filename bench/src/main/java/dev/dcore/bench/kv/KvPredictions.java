package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Rounds;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.process.Dcore;
import dev.dcore.sim.costs.Costs;
import dev.dcore.sim.costs.Regions;
import dev.dcore.sim.experiment.Experiment;
import dev.dcore.sim.experiment.Load;
import dev.dcore.sim.experiment.Measurement;
import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToDoubleBiFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/// Checks how well the simulator predicts the store's latencies, by comparing it with real agents
/// whose network links have artificial delays.
///
/// A *placement* assigns the three nodes to geographic regions. The first placement is used to
/// calibrate how long a message and a disk sync take in the simulator. The simulator then predicts
/// the latencies of the other placements.
public final class KvPredictions {
  /// In each placement, the leader is in the first region. Calibration uses the placement with the
  /// lowest network delays, because high delays would mask the message and sync times.
  private static final List<String> PLACEMENTS =
      List.of("virginia,ohio,canada", "virginia,ireland,tokyo", "california,oregon,frankfurt");

  /// How often each placement is measured. Every round measures all placements, so that a temporary
  /// slowdown of the machine affects them all.
  private static final int ROUNDS = 3;

  private static final int OPERATIONS = 11;

  private static final Duration MESSAGE_MAX = Duration.ofMillis(4);
  private static final Duration SYNC_MAX = Duration.ofMillis(32);
  private static final int BISECTIONS = 7;

  /// One measured workload: a single client that runs on the machine of `node`, and either only
  /// reads or only writes.
  private record Workload(int node, boolean reads) {
    static final List<Workload> ALL =
        IntStream.range(0, 2 * KvSystem.NODES)
            .mapToObj(i -> new Workload(i / 2, i % 2 == 1))
            .toList();
  }

  /// One workload in one placement.
  private record PlacedWorkload(Regions links, Workload client) {}

  private KvPredictions() {}

  public static List<Row> rows(Dcore dcore, Consumer<String> progress) throws InterruptedException {
    Map<PlacedWorkload, List<Double>> real = new LinkedHashMap<>();
    List<Regions> placements = PLACEMENTS.stream().map(DelayedAgents::links).toList();
    try (Namespace namespace = Namespace.make();
        DelayedAgents agents = new DelayedAgents(dcore, namespace)) {
      progress.accept("starting and warming up three agents");
      agents.start();
      for (int round = 0; round < ROUNDS; round++) {
        progress.accept("agents behind delayed links, round " + (round + 1));
        for (Regions links : Rounds.order(placements, round)) {
          agents.place(links);
          for (Workload workload : Workload.ALL) {
            real.computeIfAbsent(new PlacedWorkload(links, workload), _ -> new ArrayList<>())
                .addAll(agents.measureLatencies(workload.node, workload.reads, OPERATIONS));
          }
          agents.requireLeader();
        }
      }
    } catch (TestbedFailed e) {
      return List.of(Row.of(figure("simulated latency"), Samples.failed(e)));
    }
    return compare(
        placements,
        (links, workload) ->
            new Samples(real.getOrDefault(new PlacedWorkload(links, workload), List.of()))
                .median());
  }

  private static List<Row> compare(
      List<Regions> placements, ToDoubleBiFunction<Regions, Workload> realMillis) {
    Regions first = placements.getFirst();
    ToDoubleFunction<Workload> targetMillis = workload -> realMillis.applyAsDouble(first, workload);
    // Fit the message time to the reads, which do not sync. Then fit the sync time to the writes.
    Costs messageCosts = fit(Costs.free(first)::withMessage, MESSAGE_MAX, true, targetMillis);
    Costs costs = fit(messageCosts::withSync, SYNC_MAX, false, targetMillis);

    List<Row> rows = new ArrayList<>();
    for (Regions links : placements) {
      String kind = links.equals(first) ? "calibrated" : "predicted";
      String where = kind + ", " + String.join("/", links.names());
      for (Workload workload : Workload.ALL) {
        rows.add(
            row(
                where,
                costs.withRegions(links),
                workload,
                realMillis.applyAsDouble(links, workload)));
      }
    }
    return rows;
  }

  /// Calibrates one cost by bisection, so that the simulated latencies add up to the real ones.
  ///
  /// @param costsFor builds the simulator's costs from a candidate value
  /// @param max the upper bound of the search
  private static Costs fit(
      Function<Duration, Costs> costsFor,
      Duration max,
      boolean reads,
      ToDoubleFunction<Workload> real) {
    List<Workload> cases =
        Workload.ALL.stream().filter(workload -> workload.reads == reads).toList();
    double targetMillis = cases.stream().mapToDouble(real).sum();
    Duration time = Duration.ZERO;
    for (int step = 1; step <= BISECTIONS; step++) {
      Duration longer = time.plus(max.dividedBy(1L << step));
      Costs costs = costsFor.apply(longer);
      if (cases.stream().mapToDouble(workload -> simulatedMillis(costs, workload)).sum()
          <= targetMillis) {
        time = longer;
      }
    }
    return costsFor.apply(time);
  }

  private static double simulatedMillis(Costs costs, Workload workload) {
    Experiment store = new Experiment(KvSystem.NODES, Map.of());
    store.store();
    Load load =
        new Load(
            new Load.Closed(1),
            List.of(workload.node),
            workload.reads ? 1 : 0,
            1,
            0,
            ROUNDS * OPERATIONS,
            Duration.ZERO,
            List.of());
    List<Integer> placement = IntStream.range(0, KvSystem.NODES).boxed().toList();
    var setup = new Measurement.Setup(costs, placement, load);
    return Measurement.take(store, setup, 1, _ -> {}).latency().p50();
  }

  private static Row row(String where, Costs costs, Workload workload, double realMillis) {
    double simulated = simulatedMillis(costs, workload);
    String name =
        "%s: error of a %s in %s"
            .formatted(
                where,
                workload.reads ? "read" : "write",
                costs.regions().names().get(workload.node));
    return Row.of(figure(name), Samples.of(100 * Math.abs(simulated - realMillis) / realMillis))
        .with("realMillis", realMillis)
        .with("simulatedMillis", simulated)
        .with("messageMillis", costs.message().toNanos() / 1e6)
        .with("syncMillis", costs.sync().toNanos() / 1e6);
  }

  private static Figure figure(String name) {
    return new Figure(name, "%");
  }
}
