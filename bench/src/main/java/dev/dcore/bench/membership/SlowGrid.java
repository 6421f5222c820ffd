package dev.dcore.bench.membership;

import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.sim.measure.MeasuredCluster;
import dev.dcore.sim.measure.Mistakes;
import dev.dcore.sim.measure.SlowNodes;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The parameter grid of Lifeguard's experiment (Dadgar, Phillips, Currey 2017, arXiv 1707.00788,
/// section V). A point of the grid is a combination of three parameters: C members all block for a
/// time D, and then run for a time I. They repeat this cycle for two minutes. The paper has 128
/// members, of which up to a quarter are slow. For larger clusters, C is scaled in proportion.
///
/// @param nodes the cluster's size
/// @param points the combinations of C, D and I
record SlowGrid(int nodes, List<SlowNodes.Point> points) {
  /// The cluster size in the paper.
  static final int PAPER_NODES = 128;

  private static final long EXPERIMENT_NANOS = Duration.ofMinutes(2).toNanos();
  private static final long BOOTSTRAP_TIMEOUT_NANOS = Duration.ofMinutes(2).toNanos();
  private static final long SETTLE_NANOS = Duration.ofSeconds(10).toNanos();

  SlowGrid {
    points = List.copyOf(points);
  }

  /// The false positives counted at one point of the grid.
  ///
  /// @param declarations how often any member wrongly declared another dead ("FP" in the paper)
  /// @param atHealthy how many of those declarations came from members that were not slow ("FP-" in
  ///   the paper)
  /// @param wronged how many distinct members were wrongly declared dead
  /// @param unformed how many clusters never converged. If nonzero, the other counts are invalid
  record Count(long declarations, long atHealthy, long suspicions, int wronged, int unformed) {
    static final Count NONE = new Count(0, 0, 0, 0, 0);

    static Count of(Mistakes mistakes, boolean formed) {
      return new Count(
          mistakes.declarations(),
          mistakes.atHealthy(),
          mistakes.suspicions(),
          mistakes.wronged(),
          formed ? 0 : 1);
    }

    /// Returns why the counts are invalid, or null if they are valid.
    @Nullable String error(String protocolName) {
      return unformed == 0 ? null : unformed + " clusters of " + protocolName + " never formed";
    }

    Count plus(Count other) {
      return new Count(
          declarations + other.declarations,
          atHealthy + other.atHealthy,
          suspicions + other.suspicions,
          wronged + other.wronged,
          unformed + other.unformed);
    }
  }

  /// Returns a subset of the paper's grid that includes its extremes. In the paper, C is 4, 8, 16
  /// or 32; D is 128, 512, 2,048, 8,192, 16,384 or 32,768 ms; and I is 1, 64, 1,024, 4,096 or
  /// 16,384 ms.
  static SlowGrid ofPaper() {
    return of(
        PAPER_NODES,
        List.of(4, 32),
        List.of(128, 2_048, 8_192, 32_768),
        List.of(1, 64, 1_024, 16_384));
  }

  /// Returns a grid of only two points, for large clusters that are slow to simulate.
  static SlowGrid coarse(int nodes) {
    return of(nodes, List.of(32), List.of(8_192), List.of(64, 4_096));
  }

  /// Returns a grid whose points cause a moderate rate of false positives, so that differences are
  /// visible in a [Curve].
  static SlowGrid forCurve() {
    return of(PAPER_NODES, List.of(8, 32), List.of(2_048, 8_192), List.of(64));
  }

  private static SlowGrid of(
      int nodes, List<Integer> members, List<Integer> blocked, List<Integer> running) {
    List<SlowNodes.Point> points = new ArrayList<>();
    for (int slow : members) {
      for (int blockedMillis : blocked) {
        for (int runningMillis : running) {
          int scaled = slow * nodes / PAPER_NODES;
          points.add(SlowNodes.Point.ofMillis(scaled, blockedMillis, runningMillis));
        }
      }
    }
    return new SlowGrid(nodes, points);
  }

  /// Lists the values of C, D and I.
  String describe() {
    return "C "
        + values(SlowNodes.Point::members)
        + ", D "
        + values(point -> millis(point.blockedNanos()))
        + " ms, I "
        + values(point -> millis(point.runningNanos()))
        + " ms";
  }

  private static long millis(long nanos) {
    return Duration.ofNanos(nanos).toMillis();
  }

  private String values(Function<SlowNodes.Point, Number> parameter) {
    return points.stream()
        .map(parameter)
        .distinct()
        .map(String::valueOf)
        .collect(Collectors.joining(" "));
  }

  double nodeHours() {
    return points.size() * nodes * (EXPERIMENT_NANOS / 3.6e12);
  }

  /// Runs all points in parallel, each with its own seed.
  List<Count> run(SwimConfig config) {
    return ParallelSeeds.run(
        ParallelSeeds.range(1, points.size()),
        seed -> count(config, seed, points.get((int) seed - 1)));
  }

  private Count count(SwimConfig config, long seed, SlowNodes.Point point) {
    MeasuredCluster cluster = new MeasuredCluster(seed, nodes, config);
    boolean formed = cluster.bootstrap(BOOTSTRAP_TIMEOUT_NANOS).isPresent();
    cluster.simulation().runFor(SETTLE_NANOS);
    return Count.of(new SlowNodes(cluster, point).run(EXPERIMENT_NANOS), formed);
  }
}
