package dev.dcore.bench.membership;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Statistic;
import dev.dcore.sim.measure.GrayFailures;
import dev.dcore.sim.measure.MeasuredCluster;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Measures how soon nodes with partial ("gray") failures are removed from the stable view, which
/// is the member list that the cluster has agreed on. One node in a hundred fails; see
/// [GrayFailures].
final class GrayRows {
  private static final long BOOTSTRAP_NANOS = Duration.ofMinutes(5).toNanos();
  private static final long SETTLE_NANOS = Duration.ofMinutes(5).toNanos();

  private GrayRows() {}

  static List<Row> measure(int nodes, int seeds) {
    List<Row> rows = new ArrayList<>();
    for (GrayFailures.Kind kind : GrayFailures.Kind.values()) {
      List<Optional<GrayFailures.Result>> results =
          ParallelSeeds.run(ParallelSeeds.range(1, seeds), seed -> result(kind, nodes, seed));
      rows.add(row(kind, nodes, results));
    }
    return rows;
  }

  /// Runs one seed. Returns empty if the cluster reached no stable view before the failures.
  private static Optional<GrayFailures.Result> result(
      GrayFailures.Kind kind, int nodes, long seed) {
    MeasuredCluster cluster = new MeasuredCluster(seed, nodes, Contender.OURS.config());
    GrayFailures failures = new GrayFailures(cluster);
    cluster.bootstrap(BOOTSTRAP_NANOS);
    return failures.settle(SETTLE_NANOS)
        ? Optional.of(failures.run(kind, nodes / 100))
        : Optional.empty();
  }

  private static Row row(
      GrayFailures.Kind kind, int nodes, List<Optional<GrayFailures.Result>> results) {
    String kindName = kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    Figure figure =
        Figure.atMost(
            "gray (" + kindName + "), gone from the stable view, " + nodes + " nodes", "s", 30);
    List<Double> removalSeconds = new ArrayList<>();
    long viewChanges = 0;
    int healthyRemoved = 0;
    int unsettled = 0;
    for (Optional<GrayFailures.Result> result : results) {
      if (result.isEmpty()) {
        unsettled++;
        continue;
      }
      GrayFailures.Result run = result.get();
      run.goneNanos().ifPresent(nanos -> removalSeconds.add(nanos / 1e9));
      viewChanges = Math.max(viewChanges, run.views());
      healthyRemoved += run.healthyRemoved();
    }
    @Nullable String error =
        error(results.size(), unsettled, removalSeconds.size(), viewChanges, healthyRemoved);
    Samples seconds = new Samples(removalSeconds).withErrors(error);
    return Compared.alone(figure, seconds, Statistic.MAX, results.size())
        .with("viewsMax", viewChanges)
        .with("healthyRemoved", healthyRemoved);
  }

  /// Returns why the runs are invalid, or null. Each run must remove all gray nodes and no healthy
  /// node, in at most two view changes.
  private static @Nullable String error(
      int runs, int unsettled, int completed, long viewChanges, int healthyRemoved) {
    if (unsettled > 0) {
      return "the stable view never included all nodes in " + unsettled + " of " + runs + " runs";
    }
    if (completed < runs) {
      return "gray nodes were not removed within 2 minutes in "
          + (runs - completed)
          + " of "
          + runs
          + " runs";
    }
    if (healthyRemoved > 0) {
      return healthyRemoved + " healthy nodes were removed";
    }
    return viewChanges > 2 ? viewChanges + " view changes occurred; expected at most 2" : null;
  }
}
