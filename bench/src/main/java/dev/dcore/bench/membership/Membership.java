package dev.dcore.bench.membership;

import dev.dcore.bench.figures.Benchmark;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Table;
import dev.dcore.bench.process.Dcore;
import dev.dcore.sim.measure.CrashDetection;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// `dcore bench membership`: compares the default configuration with plain SWIM and with
/// memberlist's parameters, in the simulator.
public final class Membership {
  private static final String HEAD =
      """
      # Membership, measured

      Written by `./dcore bench membership --report DIRECTORY`; do not edit.

      Simulated clusters in virtual time, with the shipped configuration and the real codec. The same seeds give the same values, except for the speed and the memory of the simulator.

      - *of*: the statistic that summarizes the runs. *seeds*: the number of simulated clusters.
      - *SWIM*: the protocol of the paper with the same period and timeouts. *memberlist*: the same protocol with the parameters of HashiCorp's `DefaultLANConfig`. Both run in the same simulator.
      - *÷*: our value divided by SWIM's, or by the baseline named in the row's note.
      - *theory*: the value that a published formula predicts.
      """;

  static final Table TABLE =
      Table.of(
          "figure|statistic=of|runs|seeds|value=ours|swim=SWIM|ratio=÷|memberlist|"
              + "theory|unit|target|met");

  private static final List<String> OMITTED_BY_QUICK =
      List.of("detection of crashes", "mistakes", "gray failures", "splits", "the simulator");

  private static final int NODES = 1_000;

  /// The plan for `--quick`. A plan's arguments are the numbers of nodes, idle seconds, updates,
  /// updates under packet loss, and crashes.
  private static final Life.Plan QUICK = new Life.Plan(NODES, 10, 5, 5, 0);

  private static final int PUBLISHED_CRASHES = 20;

  private final Consumer<String> progress;

  private Membership(Consumer<String> progress) {
    this.progress = progress;
  }

  /// Creates the benchmark.
  ///
  /// @param progress receives a short description of each step
  public static Benchmark benchmark(Dcore dcore, Consumer<String> progress) {
    Membership membership = new Membership(progress);
    return new Benchmark(
        "membership",
        "membership-bench",
        HEAD,
        TABLE,
        List.of(
            // Measures bootstrap, crash detection, the spread of updates, and idle traffic.
            new Benchmark.Part(
                "life",
                () ->
                    LifeRows.measure(
                        4,
                        new Life.Plan(NODES, 60, 15, 15, 250),
                        new Life.Plan(NODES, 60, 10, 10, 250),
                        progress)),
            new Benchmark.Part("idle", membership::idle),
            // Measures false positives caused by slow members, with the cluster size used in the
            // Lifeguard paper.
            membership.part("slow", () -> MistakeRows.slow(SlowGrid.ofPaper(), 200, progress)),
            // False positives with 1,000 nodes. This takes half an hour, because a quarter of the
            // members are slow and keep the whole cluster busy.
            new Benchmark.Part(
                "slow-large", false, () -> MistakeRows.slow(SlowGrid.coarse(NODES), 40, progress)),
            membership.part("loss", () -> MistakeRows.lossy(NODES, 4, 2_500, progress)),
            // Measures how partly failed nodes ("gray failures") are removed from the stable
            // membership view.
            membership.part("gray", () -> GrayRows.measure(NODES, 2)),
            membership.part("split", () -> SplitRow.measure(NODES, 2, Duration.ofHours(1))),
            membership.part("simulator", () -> new SimulatorRows(dcore).measure())),
        () -> LifeRows.measure(1, QUICK, QUICK, progress),
        OMITTED_BY_QUICK);
  }

  /// Measures, for each configuration, the time from a crash until all members have detected it.
  /// These results are published in the documentation.
  public static List<Row> detection(Extent extent) {
    Life.Plan plan = new Life.Plan(extent.nodes(NODES), 0, 0, 0, extent.rounds(PUBLISHED_CRASHES));
    // Start the slowest simulation first, to balance the work across cores.
    List<Contender> contenders = List.of(Contender.values()).reversed();
    return ParallelSeeds.run(
            ParallelSeeds.range(0, contenders.size()),
            index -> detection(contenders.get((int) index), plan))
        .reversed();
  }

  private static Row detection(Contender contender, Life.Plan plan) {
    Life life = Life.measure(contender.config(), 1, plan);
    List<Double> seconds =
        life.crashes().stream()
            .filter(crash -> crash.allKnowNanos() != CrashDetection.NEVER)
            .map(crash -> crash.allKnowNanos() / 1e9)
            .toList();
    String name = "crash until all know, " + plan.nodes() + " nodes: " + contender.word();
    return Row.of(
        Figure.atMost(name, "s", Figure.NONE),
        new Samples(seconds)
            .withErrors(
                life.bootstrapNanos().isEmpty() ? "the cluster never formed" : null,
                seconds.size() < plan.crashes() ? "some members never learned of a crash" : null));
  }

  private Benchmark.Part part(String name, Benchmark.Measurement measurement) {
    return new Benchmark.Part(
        name,
        () -> {
          progress.accept(name);
          return measurement.measure();
        });
  }

  /// Measures bootstrap and idle traffic in smaller clusters.
  private List<Row> idle() {
    List<Row> rows = new ArrayList<>();
    for (int nodes : List.of(16, 64, 256)) {
      Life.Plan plan = new Life.Plan(nodes, 300, 0, 0, 0);
      rows.addAll(LifeRows.measure(1, plan, plan, progress));
    }
    return rows;
  }
}
