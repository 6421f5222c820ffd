package dev.dcore.bench.membership;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Statistic;
import dev.dcore.kernel.cluster.swim.ProbeConfig;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.sim.measure.CrashDetection;
import dev.dcore.sim.measure.UpdateSpread;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the rows of the membership benchmark's report: bootstrap time, idle traffic, the spread
/// of updates, and crash detection. The input is one [Life] per simulated cluster, which holds all
/// measurements taken during that cluster's lifetime.
final class LifeRows {
  private static final double NANOS_PER_SECOND = 1e9;
  private final int nodes;
  private final Map<Contender, List<Life>> lives;
  private final List<Row> rows = new ArrayList<>();

  private LifeRows(int nodes, Map<Contender, List<Life>> lives) {
    this.nodes = nodes;
    this.lives = lives;
  }

  /// Simulates clusters with each configuration, in parallel on all cores, and returns the report's
  /// rows.
  ///
  /// @param seeds the number of clusters to simulate with our configuration. Each other
  ///   configuration gets at most two
  /// @param progress receives a message whenever a cluster finishes
  static List<Row> measure(int seeds, Life.Plan ours, Life.Plan others, Consumer<String> progress) {
    List<Contender> contenders = new ArrayList<>(Collections.nCopies(seeds, Contender.OURS));
    contenders.addAll(Collections.nCopies(Math.min(2, seeds), Contender.SWIM));
    contenders.addAll(Collections.nCopies(Math.min(2, seeds), Contender.MEMBERLIST));
    progress.accept(contenders.size() + " clusters of " + ours.nodes());
    List<Life> measured =
        ParallelSeeds.run(
            ParallelSeeds.range(0, contenders.size()),
            index -> {
              Contender contender = contenders.get((int) index);
              Life.Plan plan = contender == Contender.OURS ? ours : others;
              Life life = Life.measure(contender.config(), index + 1, plan);
              progress.accept("measured a cluster of " + contender.word());
              return life;
            });
    Map<Contender, List<Life>> lives = new EnumMap<>(Contender.class);
    for (int i = 0; i < contenders.size(); i++) {
      lives.computeIfAbsent(contenders.get(i), _ -> new ArrayList<>()).add(measured.get(i));
    }
    return new LifeRows(ours.nodes(), lives).rows();
  }

  /// Returns the rows that have enough samples.
  private List<Row> rows() {
    add(
        Figure.atMost("bootstrap through one seed, " + nodes + " nodes", "s", 15),
        Statistic.MEDIAN,
        (life, _) -> Stream.of(seconds(life.bootstrapNanos().orElse(Long.MAX_VALUE))),
        null,
        Map.of());
    addDetection();
    addUpdates("0 %", 0, 9, Life::updates);
    addUpdates("25 %", Life.LOSS, 11, Life::lossyUpdates);
    add(
        Figure.atMost("an update reaches all, 25 % loss, longest", "s", 60),
        Statistic.MAX,
        (life, _) -> life.lossyUpdates().stream().map(sample -> seconds(sample.allKnowNanos())),
        null,
        Map.of());
    // The extra field "ofTheseStreams" is the part of the idle traffic that is sent over streams.
    Metric streams = (life, _) -> Stream.of(life.idleStreamBytes());
    add(
        Figure.atMost("idle, sent by a node, " + nodes + " nodes", "bytes/s", 250),
        Statistic.MEDIAN,
        (life, _) -> Stream.of(life.idleBytes()),
        null,
        Map.of("ofTheseStreams", samples(Contender.OURS, streams).mean()));
    return rows;
  }

  /// Adds rows for the time from a crash until a member first suspects the node, and until all
  /// members know that it is dead.
  private void addDetection() {
    double period = Contender.OURS.config().probe().periodNanos() / NANOS_PER_SECOND;
    double probeFailureSeconds = failSeconds(Contender.OURS);
    Metric suspected = crashes(CrashDetection.Sample::suspectedNanos);
    double swimMeanSeconds = finiteMean(Contender.SWIM, suspected);
    Map<String, Object> extraFields = new LinkedHashMap<>();
    for (Contender each : lives.keySet()) {
      double mean = finiteMean(each, suspected);
      if (!Double.isNaN(mean)) {
        extraFields.put(each.word() + "Seconds", mean);
      }
    }
    if (!Double.isNaN(swimMeanSeconds)) {
      Samples swimSamples = samples(Contender.SWIM, suspected);
      Interval confidence = Interval.of(swimSamples.sorted());
      extraFields.put("swimSecondsLow", confidence.low());
      extraFields.put("swimSecondsHigh", confidence.high());
      extraFields.put("swimRuns", swimSamples.count());
    }
    add(
        Figure.atMost("crash to first suspicion ÷ plain SWIM", "×", 0.75),
        Statistic.MEAN,
        (life, contender) -> suspected.of(life, contender).map(each -> each / swimMeanSeconds),
        Theory.scheduledMeanSeconds(period, probeFailureSeconds)
            / Theory.randomMeanSeconds(period, failSeconds(Contender.SWIM)),
        extraFields);
    add(
        Figure.atMost("crash to first suspicion", "s", 2 * period + probeFailureSeconds),
        Statistic.P999,
        suspected,
        Theory.scheduledMaxSeconds(period, probeFailureSeconds),
        Map.of(
            "targetIs",
            "2 periods plus the time that a probe takes to fail, "
                + Row.rounded(probeFailureSeconds)
                + " s for the direct and indirect pings"));
    add(
        Figure.atMost("crash until all know", "s", 6),
        Statistic.P99,
        crashes(CrashDetection.Sample::allKnowNanos),
        null,
        Map.of());
  }

  /// Returns the mean of the metric. Returns NaN if there are no samples, or if a sample is
  /// infinite because the measured event never happened.
  private double finiteMean(Contender contender, Metric metric) {
    @Nullable Double mean = value(contender, Statistic.MEAN, metric);
    return mean == null || mean.isInfinite() ? Double.NaN : mean;
  }

  /// Returns how long a probe takes to fail: the direct ping's timeout plus that of the indirect
  /// pings.
  private static double failSeconds(Contender contender) {
    ProbeConfig probe = contender.config().probe();
    return (probe.timeoutNanos() + probe.indirectNanos()) / NANOS_PER_SECOND;
  }

  /// Adds two rows for one loss rate: the gossip rounds until an update reaches all nodes, and the
  /// most times that any node sent the update.
  private void addUpdates(
      String loss,
      double lossRate,
      double target,
      Function<Life, List<UpdateSpread.Sample>> updatesOf) {
    SwimConfig config = Contender.OURS.config();
    String name = "an update reaches all, " + loss + " loss";
    add(
        Figure.atMost(name, "rounds", target),
        Statistic.MEDIAN,
        (life, contender) ->
            updatesOf.apply(life).stream()
                .map(
                    sample ->
                        seconds(sample.allKnowNanos())
                            * NANOS_PER_SECOND
                            / contender.config().gossip().periodNanos()),
        Theory.gossipRounds(nodes, config.gossip().fanout(), lossRate),
        lossRate == 0 ? Map.of() : Map.of("lossIs", "datagram loss while the update spreads"));
    add(
        Figure.atMost(name + ", sends of a node", "sends", 12),
        Statistic.MAX,
        (life, _) -> updatesOf.apply(life).stream().map(sample -> (double) sample.sendsMax()),
        null,
        sends(updatesOf));
  }

  /// Returns two extra fields for a row: the mean number of sends per node, and the total number of
  /// anti-entropy frames over all updates.
  private Map<String, Object> sends(Function<Life, List<UpdateSpread.Sample>> updatesOf) {
    List<UpdateSpread.Sample> ourSamples =
        ours().stream().flatMap(l -> updatesOf.apply(l).stream()).toList();
    Map<String, Object> extraFields = new LinkedHashMap<>();
    ourSamples.stream()
        .mapToDouble(UpdateSpread.Sample::sendsMean)
        .average()
        .ifPresent(mean -> extraFields.put("mean", mean));
    extraFields.put(
        "framesOfReconciliationInAll",
        ourSamples.stream().mapToLong(UpdateSpread.Sample::reconciled).sum());
    return extraFields;
  }

  /// Extracts one metric's samples from a cluster's measurements.
  private interface Metric {
    Stream<Double> of(Life life, Contender contender);
  }

  private static Metric crashes(ToLongFunction<CrashDetection.Sample> nanos) {
    return (life, _) -> life.crashes().stream().map(each -> seconds(nanos.applyAsLong(each)));
  }

  /// Converts to seconds. `Long.MAX_VALUE` means that the event never happened, and becomes
  /// infinity.
  private static double seconds(long nanos) {
    return nanos == Long.MAX_VALUE ? Double.POSITIVE_INFINITY : nanos / NANOS_PER_SECOND;
  }

  /// Adds a row for the metric. The row is omitted if there are too few samples for the statistic
  /// and there is no error to report.
  private void add(
      Figure figure,
      Statistic statistic,
      Metric metric,
      @Nullable Double theory,
      Map<String, Object> extraFields) {
    Samples ourSamples = samples(Contender.OURS, metric);
    Samples finite = new Samples(ourSamples.sorted().stream().filter(Double::isFinite).toList());
    @Nullable String error = error(ourSamples.count(), finite.count());
    if (!ourSamples.isEmpty() && (error != null || finite.count() >= statistic.samplesMin())) {
      rows.add(
          Compared.row(
                  figure,
                  finite.withErrors(error),
                  statistic,
                  ours().size(),
                  value(Contender.SWIM, statistic, metric),
                  value(Contender.MEMBERLIST, statistic, metric),
                  theory)
              .with(extraFields));
    }
  }

  /// Returns why the samples are invalid, or null if they are valid. They are invalid if a measured
  /// event never happened, or if a cluster never formed.
  private @Nullable String error(int total, int finite) {
    if (finite < total) {
      return (total - finite) + " of " + total + " samples never completed, or had no baseline";
    }
    long unformed = ours().stream().filter(life -> life.bootstrapNanos().isEmpty()).count();
    return unformed == 0 ? null : unformed + " of " + ours().size() + " clusters never formed";
  }

  private List<Life> ours() {
    return lives.getOrDefault(Contender.OURS, List.of());
  }

  private @Nullable Double value(Contender contender, Statistic statistic, Metric metric) {
    Samples samples = samples(contender, metric);
    return samples.count() < statistic.samplesMin() ? null : statistic.of(samples);
  }

  private Samples samples(Contender contender, Metric metric) {
    return new Samples(
        lives.getOrDefault(contender, List.of()).stream()
            .flatMap(life -> metric.of(life, contender))
            .toList());
  }
}
