package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The same jetcd client against our agents and against etcd: writes, reads, and the time until
/// many watchers have a write.
///
/// @param progress told in a few words what is measured next
record EtcdApiRace(Consumer<String> progress) {
  static final List<KvKind> KINDS = List.of(KvKind.ETCD_API, KvKind.ETCD);

  static final int WATCHERS = 1_000;
  private static final int WATCH_WARM_TURNS = 3;
  private static final int ROUNDS = 5;
  private static final Duration TURN = Duration.ofSeconds(2);

  /// @param warmTurns that do not count; as many for etcd, whose client is a JVM too
  /// @param target for our rate divided by etcd's
  private record Load(boolean writes, int inFlight, int warmTurns, double target) {}

  /// The heaviest load comes first, since it compiles in seconds what one writer would in minutes.
  private static final List<Load> LOADS =
      List.of(
          new Load(true, 256, 12, 2),
          new Load(true, 1, 4, 1),
          new Load(false, 256, 4, 2),
          new Load(false, 1, 2, 1));

  /// @param contenders as in [#KINDS]
  List<Row> rows(List<KvContender> contenders) throws InterruptedException {
    KvContender ours = contenders.getFirst();
    KvContender etcd = contenders.getLast();
    List<Row> rows = new ArrayList<>();
    for (Load load : LOADS) {
      String name =
          "jetcd, " + (load.writes ? "writes, " : "reads, ") + load.inFlight + " in flight";
      race(
          contenders,
          name,
          load.warmTurns,
          loader ->
              load.writes ? loader.write(load.inFlight, TURN) : loader.read(load.inFlight, TURN));
      contenders.forEach(
          each -> rows.add(KvRows.own(each, each.kind().title(), name, "operations/s")));
      rows.add(KvRows.rates(ours, "ours", etcd, name, load.target));
    }
    // Last, since the watchers stay and would slow the other writes.
    String name = "jetcd, a write reaches " + WATCHERS + " watchers";
    race(contenders, name, WATCH_WARM_TURNS, loader -> loader.writeWatched(WATCHERS, TURN));
    contenders.forEach(each -> rows.add(KvRows.latency(each, name)));
    Figure ratio = Figure.atMost("p50 ÷ etcd: " + name, "ratio", 1);
    rows.add(KvRows.ratio(ratio, ours, etcd, name, KvMeasured::p50Nanos));
    return rows;
  }

  private void race(List<KvContender> contenders, String name, int warmTurns, KvContender.Turn turn)
      throws InterruptedException {
    progress.accept(name);
    for (KvContender contender : contenders) {
      contender.warmUp(turn, Long.MAX_VALUE, warmTurns);
    }
    KvContender.race(contenders, name, 0, ROUNDS, turn);
  }
}
