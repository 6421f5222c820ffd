package dev.dcore.bench.membership;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Statistic;
import dev.dcore.sim.measure.MeasuredCluster;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Measures how long the two halves of a partitioned cluster take to merge after the partition
/// heals.
final class SplitRow {
  private static final long LIMIT_NANOS = Duration.ofMinutes(10).toNanos();

  /// The outcome of one simulated run.
  ///
  /// @param formed whether the cluster converged before the partition
  /// @param nanos the time to merge, or empty on a timeout
  private record Outcome(boolean formed, OptionalLong nanos) {}

  private SplitRow() {}

  static List<Row> measure(int nodes, int seeds, Duration partitionDuration) {
    List<Outcome> outcomes =
        ParallelSeeds.run(
            ParallelSeeds.range(1, seeds),
            seed -> {
              MeasuredCluster cluster = new MeasuredCluster(seed, nodes, Contender.OURS.config());
              boolean formed = cluster.bootstrap(LIMIT_NANOS).isPresent();
              OptionalLong nanos =
                  formed
                      ? cluster.splitInHalves(partitionDuration.toNanos(), LIMIT_NANOS)
                      : OptionalLong.empty();
              return new Outcome(formed, nanos);
            });
    List<Double> seconds =
        outcomes.stream()
            .map(Outcome::nanos)
            .filter(OptionalLong::isPresent)
            .map(each -> each.getAsLong() / 1e9)
            .toList();
    long unformed = outcomes.stream().filter(each -> !each.formed).count();
    @Nullable String error =
        unformed > 0
            ? unformed + " of " + seeds + " clusters never formed"
            : seconds.size() == seeds
                ? null
                : (seeds - seconds.size()) + " clusters did not merge within 10 minutes";
    String half = String.valueOf(nodes / 2);
    Figure figure =
        Figure.atMost(
            "a split "
                + half
                + "/"
                + half
                + " of "
                + partitionDuration.toMinutes()
                + " min, until one view",
            "s",
            60);
    Samples mergeSeconds = new Samples(seconds).withErrors(error);
    return List.of(Compared.alone(figure, mergeSeconds, Statistic.MAX, seeds));
  }
}
