package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Statistic;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Builds the result rows of the key-value benchmark: first each store's results, then the ratios
/// of our store's results to the others'.
///
/// @param contenders the stores being compared, with ours first
/// @param outstanding the concurrency levels that were measured, each as a number of writes in
///   flight
record KvRows(List<KvContender> contenders, List<Integer> outstanding) {
  /// Write throughput has a target only with at least this many writes in flight.
  private static final int HIGH_CONCURRENCY = 256;

  /// Marks a figure that has no target.
  private static final double NONE = Figure.NONE;

  private static final double ETCD_P50_RATIO_TARGET = 0.7;
  private static final double READS_RATIO_TARGET = 2;

  /// The target for syncs per write across all three nodes, with one write in flight.
  private static final double SYNCS_TARGET = 3.15;

  private static final double NANOS_PER_MICRO = 1e3;
  private static final double NANOS_PER_MILLI = 1e6;

  /// Returns the name of the write workload with this many operations in flight.
  static String writes(int outstanding) {
    return "writes, " + outstanding + " under way";
  }

  static String reads(int outstanding) {
    return "linearizable reads, " + outstanding + " under way";
  }

  /// Returns the rows for all write workloads, followed by those for the read workload named
  /// `reads`.
  List<Row> all(String reads) {
    List<Row> rows = new ArrayList<>();
    for (int inFlight : outstanding) {
      String load = writes(inFlight);
      contenders.forEach(contender -> rows.add(contenderRow(contender, load)));
      for (KvContender peer : peers()) {
        rows.add(
            throughputRatio(
                peer, load, inFlight < HIGH_CONCURRENCY ? NONE : writesTarget(peer.kind())));
      }
      for (KvContender peer : peers()) {
        if (inFlight == 1) {
          String name = "p50 ÷ " + peer.kind().title() + ": " + load;
          Figure p50 =
              Figure.atMost(name, "ratio", peer.kind() == KvKind.ETCD ? ETCD_P50_RATIO_TARGET : 1);
          rows.add(ratio(p50, ours(), peer, load, KvMeasured::p50Nanos));
        }
        if (peer.kind() == KvKind.ETCD) {
          addSyncComparison(rows, peer, inFlight);
        }
      }
    }
    contenders.forEach(contender -> rows.add(contenderRow(contender, reads)));
    for (KvContender peer : peers()) {
      rows.add(
          throughputRatio(peer, reads, peer.kind() == KvKind.ETCD ? READS_RATIO_TARGET : NONE));
    }
    return rows;
  }

  private void addSyncComparison(List<Row> rows, KvContender etcd, int inFlight) {
    String load = writes(inFlight);
    KvContender.DiskActivity theirs = etcd.diskActivity(load);
    if (inFlight == 1 || theirs != null) {
      KvContender.DiskActivity ours = ours().diskActivity(load);
      @Nullable Double etcdSyncs = theirs == null ? null : theirs.clusterSyncs();
      // With concurrent writes, the target is to sync no more often than etcd did in the same run.
      double target = inFlight == 1 || etcdSyncs == null ? SYNCS_TARGET : Row.rounded(etcdSyncs);
      Samples syncs = ours == null ? Samples.NONE : Samples.of(ours.clusterSyncs());
      rows.add(
          Row.of(
              Figure.atMost("cluster syncs: " + load, "syncs", target),
              syncs.withErrors(ours().turns(load).error(), etcd.turns(load).error()),
              Statistic.MEDIAN,
              "etcd",
              etcdSyncs));
    }
  }

  private KvContender ours() {
    return contenders.getFirst();
  }

  private List<KvContender> peers() {
    return contenders.subList(1, contenders.size());
  }

  /// Returns the target for our write throughput, as a multiple of the peer's.
  private static double writesTarget(KvKind peer) {
    return switch (peer) {
      case ETCD -> 4;
      case RATIS -> 2;
      case ZOOKEEPER -> 1.5;
      case JRAFT -> 1.2;
      case AERON,
          DCORE,
          CLIENT,
          ETCD_API,
          ETCD_API_TLS,
          ETCD_TLS,
          QUEUE,
          KEYED_QUEUE,
          BEANSTALKD,
          NATS,
          HAZELCAST ->
          NONE;
    };
  }

  private static Row contenderRow(KvContender contender, String load) {
    return contenderRow(contender, contender.kind().title(), load, "operations/s");
  }

  /// Returns a row for one contender's throughput.
  static Row contenderRow(KvContender contender, String title, String load, String unit) {
    Figure figure = Figure.atLeast(load + ": " + title, unit, NONE);
    return contenderRow(contender, figure, load, KvMeasured::perSecond);
  }

  /// Returns a row for the median latency.
  static Row latency(KvContender contender, String load) {
    Figure figure = Figure.atMost(load + ": " + contender.kind().title(), "ms", NONE);
    return contenderRow(contender, figure, load, turn -> turn.p50Nanos() / NANOS_PER_MILLI);
  }

  /// Returns a row for the p99 latency.
  static Row tail(KvContender contender, String load) {
    Figure figure = Figure.atMost(load + ", p99: " + contender.kind().title(), "ms", NONE);
    return contenderRow(contender, figure, load, turn -> turn.p99Nanos() / NANOS_PER_MILLI);
  }

  private static Row contenderRow(
      KvContender contender, Figure figure, String load, ToDoubleFunction<KvMeasured> value) {
    KvContender.Turns turns = contender.turns(load);
    Samples values = new Samples(turns.values(value)).withErrors(turns.error());
    Row row = Row.ofTurns(figure, values).with("version", contender.version());
    if (!values.isEmpty()) {
      row =
          row.with("p50Micros", micros(turns, KvMeasured::p50Nanos))
              .with("p99Micros", micros(turns, KvMeasured::p99Nanos))
              .with("errors", turns.errors());
    }
    KvContender.DiskActivity diskActivity = contender.diskActivity(load);
    return diskActivity == null
        ? row
        : row.with("syncsPerWrite", diskActivity.syncs().stream().map(Row::rounded).toList())
            .with("writtenPerPayload", diskActivity.writtenPerPayload());
  }

  private static double micros(KvContender.Turns turns, ToDoubleFunction<KvMeasured> nanos) {
    return new Samples(turns.values(nanos)).median() / NANOS_PER_MICRO;
  }

  private Row throughputRatio(KvContender peer, String load, double target) {
    return throughputRatio(ours(), "ours", peer, load, target);
  }

  /// Returns a row for the ratio of two contenders' throughputs.
  static Row throughputRatio(
      KvContender subject, String title, KvContender peer, String load, double target) {
    String name = title + " ÷ " + peer.kind().title() + ": " + load;
    return ratio(Figure.atLeast(name, "ratio", target), subject, peer, load, KvMeasured::perSecond);
  }

  /// Returns a row that compares a metric of two contenders. It divides `subject`'s value by
  /// `peer`'s for each round, and reports the median.
  static Row ratio(
      Figure figure,
      KvContender subject,
      KvContender peer,
      String load,
      ToDoubleFunction<KvMeasured> metric) {
    KvContender.Turns ours = subject.turns(load);
    KvContender.Turns others = peer.turns(load);
    Samples ratios = Samples.ratios(ours.values(metric), others.values(metric));
    return Row.of(figure, ratios.withErrors(ours.error(), others.error()));
  }
}
