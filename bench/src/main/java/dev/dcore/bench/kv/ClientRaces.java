package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Compares the read and write throughput of three contenders: our remote client, a member of our
/// cluster that accesses the store directly, and etcd.
///
/// @param progress receives a short description of each step
record ClientRaces(Consumer<String> progress) {
  /// The key-value clients to compare.
  static final List<KvKind> KINDS = List.of(KvKind.DCORE, KvKind.CLIENT, KvKind.ETCD);

  private static final int HIGH_CONCURRENCY = 256;

  /// The target ratio of our client's throughput to etcd's, with many operations in flight.
  private static final double HIGH_CONCURRENCY_TARGET = 2;

  private static final int ROUNDS = 7;

  /// How long one contender runs before the next one takes over.
  private static final Duration TURN = Duration.ofSeconds(2);

  /// Measures writes and reads, first with many operations in flight and then with one.
  ///
  /// @param contenders the systems to measure, in the same order as [#KINDS]
  List<Row> compare(List<KvContender> contenders) throws InterruptedException {
    List<Row> rows = new ArrayList<>();
    for (int concurrency : List.of(HIGH_CONCURRENCY, 1)) {
      double target = concurrency == HIGH_CONCURRENCY ? HIGH_CONCURRENCY_TARGET : 1;
      String inFlight = ", " + concurrency + " in flight";
      rows.addAll(
          compare(contenders, "writes" + inFlight, target, load -> load.write(concurrency, TURN)));
      String reads = "linearizable reads" + inFlight;
      rows.addAll(compare(contenders, reads, target, load -> load.read(concurrency, TURN)));
    }
    return rows;
  }

  private List<Row> compare(
      List<KvContender> contenders, String load, double target, KvContender.Turn work)
      throws InterruptedException {
    progress.accept(load);
    KvContender.runRounds(contenders, load, KvContender.WARM_TURNS_MAX, ROUNDS, work);
    KvContender member = contenders.get(0);
    KvContender client = contenders.get(1);
    KvContender etcd = contenders.get(2);
    // Report each contender's throughput, and then the ratios of ours to etcd's.
    return List.of(
        KvRows.contenderRow(client, "our client", load, "operations/s"),
        KvRows.contenderRow(member, "our member", load, "operations/s"),
        KvRows.contenderRow(etcd, "etcd", load, "operations/s"),
        KvRows.throughputRatio(client, "our client", etcd, load, target),
        KvRows.throughputRatio(member, "our member", etcd, load, Figure.NONE));
  }
}
