package dev.dcore.bench.membership;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Statistic;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.sim.measure.MeasuredCluster;
import dev.dcore.sim.measure.Mistakes;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/// Counts false positives ("mistakes"): healthy members that are declared dead while others are
/// slow, or while datagrams are lost.
final class MistakeRows {
  private static final double LOSS = 0.05;
  private static final long LIMIT_NANOS = Duration.ofMinutes(5).toNanos();

  private MistakeRows() {}

  /// Counts false positives while some members are slow, and returns the ratio of plain SWIM's
  /// count to ours. For a fair comparison, SWIM's timeout is first tuned so that both protocols
  /// detect real crashes equally fast.
  static List<Row> slow(SlowGrid grid, int crashes, Consumer<String> progress) {
    progress.accept(
        "tuning SWIM's timeout to match our detection time, " + grid.nodes() + " nodes");
    EqualDetection tunedSwim = EqualDetection.find(grid.nodes(), crashes);
    progress.accept("slow nodes, " + grid.nodes() + " nodes, " + grid.points().size() + " points");
    SlowGrid.Count ours = sum(grid.run(Contender.OURS.config()));
    progress.accept("ours made " + ours.declarations() + " mistakes; next, SWIM");
    SlowGrid.Count swim = sum(grid.run(tunedSwim.config()));
    progress.accept("SWIM made " + swim.declarations() + " mistakes; next, memberlist");
    SlowGrid.Count memberlist = sum(grid.run(Contender.MEMBERLIST.config()));
    Figure figure =
        Figure.atLeast(
            "slow nodes, " + grid.nodes() + " nodes: mistakes of plain SWIM ÷ ours", "×", 100);
    Samples ratio =
        Samples.of(ratio(swim, ours))
            .withErrors(
                tunedSwim.error(),
                ours.error("ours"),
                swim.error("SWIM"),
                memberlist.error("memberlist"));
    int points = grid.points().size();
    Row row =
        Compared.row(figure, ratio, Statistic.MEDIAN, points, null, ratio(swim, memberlist), null)
            .with("points", points)
            .with("grid", grid.describe())
            .with("nodeHours", grid.nodeHours())
            .with("detectionSeconds", tunedSwim.seconds())
            .with("swimDetectionSeconds", tunedSwim.swimSeconds())
            .with("mistakes", ours.declarations())
            .with("swimMistakes", swim.declarations())
            .with("memberlistMistakes", memberlist.declarations())
            .with("mistakesAtHealthy", ours.atHealthy())
            .with("swimMistakesAtHealthy", swim.atHealthy())
            .with("membersWronged", ours.wronged())
            .with("swimMembersWronged", swim.wronged())
            .with("suspicionsInAllViews", ours.suspicions())
            .with("swimSuspicionsInAllViews", swim.suspicions())
            .with("swimMultiplier", tunedSwim.config().suspicion().multiplier());
    return List.of(
        ours.declarations() == 0
            ? row.with("ratioIs", "a lower bound: we had no false positives, so the divisor is 1")
            : row);
  }

  /// Divides SWIM's false positives by the other protocol's. If the other had none, divides by one,
  /// which gives a lower bound on the ratio.
  private static double ratio(SlowGrid.Count swim, SlowGrid.Count other) {
    return swim.declarations() / (double) Math.max(1, other.declarations());
  }

  private static SlowGrid.Count sum(List<SlowGrid.Count> counts) {
    return counts.stream().reduce(SlowGrid.Count.NONE, SlowGrid.Count::plus);
  }

  /// Counts false positives on a network that loses datagrams.
  ///
  /// @param seconds how long each seed runs, in virtual time
  static List<Row> lossy(int nodes, int seeds, int seconds, Consumer<String> progress) {
    Figure figure =
        Figure.atMost(
            String.format(
                "mistakes in %.0e node-seconds, 5 %% loss", (double) nodes * seeds * seconds),
            "deaths",
            0);
    List<SlowGrid.Count> counts =
        ParallelSeeds.run(
            ParallelSeeds.range(1, seeds),
            seed -> {
              SlowGrid.Count count = lossy(Contender.OURS.config(), seed, nodes, seconds);
              progress.accept("simulated " + nodes + " nodes for " + seconds + " s");
              return count;
            });
    SlowGrid.Count ours = sum(counts);
    SwimConfig swim = Contender.SWIM.config();
    double suspectedEachPeriod = Theory.swimFalseSuspicion(1 - LOSS, swim.probe().relays());
    double periods = seconds * 1e9 / swim.probe().periodNanos();
    double nodeSeconds = (double) nodes * seeds * seconds;
    Samples deaths = Samples.of((double) ours.declarations()).withErrors(ours.error("ours"));
    Row row =
        Compared.alone(figure, deaths, Statistic.MEDIAN, seeds)
            .with("nodeSeconds", Math.round(nodeSeconds))
            .with("membersWronged", ours.wronged())
            .with("suspicionsInAllViews", ours.suspicions())
            .with(
                "falseSuspicionsOfSwimByTheory",
                Math.round(suspectedEachPeriod * periods * nodes * seeds));
    return List.of(
        ours.declarations() == 0
            ? row.with(
                "deathsIn1e7NodeSecondsAtMostWith95Percent",
                Interval.RULE_OF_THREE / nodeSeconds * 1e7)
            : row);
  }

  private static SlowGrid.Count lossy(SwimConfig config, long seed, int nodes, int seconds) {
    MeasuredCluster cluster = new MeasuredCluster(seed, nodes, config);
    boolean formed = cluster.bootstrap(LIMIT_NANOS).isPresent();
    cluster.loss(LOSS);
    Mistakes mistakes = new Mistakes(cluster, new BitSet());
    cluster.simulation().runFor(Duration.ofSeconds(seconds).toNanos());
    mistakes.end();
    return SlowGrid.Count.of(mistakes, formed);
  }
}
