package dev.dcore.bench.membership;

import dev.dcore.bench.figures.Report;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Table;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.cluster.swim.SuspicionConfig;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Measures the failure detector's trade-off between detection time and false positives, by running
/// each configuration with several suspicion timeouts. The report calls false positives "mistakes",
/// and the timeout's multiplier "patience".
///
/// Detection time is measured in an otherwise healthy cluster, from a crash until the first member
/// declares the node dead. False positives are measured while some members are slow (see
/// [SlowGrid#forCurve]). Each member that wrongly declares another dead counts separately, and the
/// rate is given per member per hour.
public final class Curve {
  private static final int CRASHES = 60;

  /// Multiples of the default suspicion timeout.
  private static final List<Double> FACTORS = List.of(0.25, 0.5, 1.0, 2.0, 4.0);

  private static final String HEAD =
      """
      # Detection time against mistake rate

      Written by `./dcore bench membership --curve DIRECTORY`; do not edit.

      Each row is one configuration in a simulated cluster of 128 nodes. The faster a crash is declared, the more often a healthy member is declared dead by mistake.

      - *patience*: the factor applied to the suspicion timeout; 1 is the default.
      - *detection*: seconds from a crash until a member first declares the node dead, on average and at the 99th percentile.
      - *mistakes*: healthy members declared dead, per member per hour, counted once per observer. During the run, C members repeatedly block for a time D and run for a time I: GRID (Lifeguard, arXiv 1707.00788, section V).
      - *wronged*: how many members were wrongly declared dead, summed over all runs.
      - *from*, *to*: the 95 % bootstrap confidence interval. If no mistake was seen, the upper bound is the rate that corresponds to three mistakes (the rule of three).

      """;

  private static final Table TABLE =
      Table.of(
          "contender=configuration|patience|detectionSeconds=detection|"
              + "detectionLow=from|detectionHigh=to|detectionP99=p99|"
              + "mistakesPerNodeHour=mistakes|mistakesLow=from|mistakesHigh=to|"
              + "membersWronged=wronged|neverDeclared=never declared|"
              + "clustersNotFormed=not formed");

  private Curve() {}

  /// Measures the curve and writes it to the directory. The files depend only on the seeds.
  public static List<Row> measure(Path directory, Consumer<String> progress) throws CommandFailed {
    List<Row> points = new ArrayList<>();
    for (Contender contender : Contender.values()) {
      for (double factor : FACTORS) {
        progress.accept("curve: " + contender.word() + ", patience × " + factor);
        points.add(point(contender, factor));
      }
    }
    String head = HEAD.replace("GRID", SlowGrid.forCurve().describe());
    List<Map<?, ?>> rows = points.stream().<Map<?, ?>>map(Row::fields).toList();
    Report.write(directory, "membership-curve", head + TABLE.markdown(rows), Row.json(points));
    return points;
  }

  public static String text(List<Row> points) {
    return TABLE.text(points);
  }

  private static Row point(Contender contender, double factor) {
    SwimConfig config = withScaledTimeout(contender.config(), factor);
    SlowGrid grid = SlowGrid.forCurve();
    EqualDetection.Detections detections = EqualDetection.detections(config, grid.nodes(), CRASHES);
    Interval detection = Interval.of(detections.seconds().sorted());
    List<SlowGrid.Count> counts = grid.run(config);
    Interval mistakes =
        Interval.ofRate(
            counts.stream().map(count -> (double) count.declarations()).toList(),
            grid.nodeHours() / counts.size());
    int unformed = counts.stream().mapToInt(SlowGrid.Count::unformed).sum();
    return new Row(Map.of())
        .with("contender", contender.word())
        .with("patience", factor)
        .with("detectionSeconds", detection.mean())
        .with("detectionLow", detection.low())
        .with("detectionHigh", detection.high())
        .with("detectionP99", detections.seconds().quantile(0.99))
        .with("mistakesPerNodeHour", mistakes.mean())
        .with("mistakesLow", mistakes.low())
        .with("mistakesHigh", mistakes.high())
        .with("membersWronged", counts.stream().mapToInt(SlowGrid.Count::wronged).sum())
        .with("neverDeclared", detections.undetected())
        .with("clustersNotFormed", detections.unformed() + unformed);
  }

  /// Returns the configuration with its suspicion timeout scaled.
  private static SwimConfig withScaledTimeout(SwimConfig config, double factor) {
    SuspicionConfig base = config.suspicion();
    return config.with(
        new SuspicionConfig(
            base.multiplier() * factor,
            base.minPeriods() * factor,
            base.maxFactor(),
            base.confirmations(),
            base.observers(),
            base.buddy(),
            base.skeptical(),
            base.roundNanos()));
  }
}
