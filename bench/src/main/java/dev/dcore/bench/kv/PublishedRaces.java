package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// One start of the published races of stores and queues. Most of its time goes to warm-ups. The
/// heaviest load comes first, since it compiles in seconds what one writer would in minutes.
final class PublishedRaces {
  private static final int ROUNDS = 3;
  private static final int MANY = 256;
  private static final int WATCHERS = 1_000;

  static final List<KvKind> ETCD_KINDS = List.of(KvKind.ETCD_API, KvKind.ETCD);

  private static final String WATCHED = "jetcd, a write reaches " + WATCHERS + " watchers";
  private static final String JOBS = "jobs, " + JobLoad.WORKERS + " workers";

  /// Writes a second: a fraction of what the slowest store completes with many in flight.
  private static final int FIXED_RATE = 1_000;

  /// Long beside the latency of a full pipeline.
  private static final Duration TURN = Duration.ofMillis(800);

  private static final Duration SHORT_TURN = Duration.ofMillis(600);

  /// The first load warms up most of the code that the other writes run.
  private static final Duration FIRST_WARM_UP = Duration.ofSeconds(15);

  private static final Duration WARM_UP = Duration.ofSeconds(2);

  /// A cold store may change its leader, and its client is replaced only between slices.
  private static final int WARM_UP_SLICES = 2;

  /// Servers that need no warm-up. Only their client does, which gets half the time.
  private static final List<KvKind> NATIVE = List.of(KvKind.ETCD, KvKind.NATS);

  private static final int CLIENT_SHARE = 2;

  @FunctionalInterface
  private interface Load {
    KvMeasured run(KvLoader loader, Duration time) throws TestbedFailed, InterruptedException;
  }

  private static final Load WRITES = (loader, time) -> loader.write(MANY, time);
  private static final Load ONE_WRITE = (loader, time) -> loader.write(1, time);
  private static final Load READS = (loader, time) -> loader.read(MANY, time);

  private final List<KvContender> contenders;
  private final Extent extent;
  private final Consumer<String> progress;
  private final List<Row> rows = new ArrayList<>();

  /// @param progress told in a few words what is measured next
  PublishedRaces(List<KvContender> contenders, Extent extent, Consumer<String> progress) {
    this.contenders = contenders;
    this.extent = extent;
    this.progress = progress;
  }

  List<Row> store() throws InterruptedException {
    String many = "writes, " + MANY + " in flight";
    manyWrites(many);
    add(each -> KvRows.tail(each, many));
    add(KvRows::written);

    String one = "writes, 1 in flight";
    rates(one, ONE_WRITE);
    add(each -> KvRows.tail(each, one));

    String fixed = "writes, " + FIXED_RATE + " a second";
    race(fixed, SHORT_TURN, (loader, time) -> loader.writePaced(FIXED_RATE, time));
    add(each -> KvRows.tail(each, fixed));

    rates("reads, " + MANY + " in flight", READS);
    return rows;
  }

  /// @param singles whether to race one operation in flight too
  List<Row> etcdApi(boolean singles) throws InterruptedException {
    manyWrites(jetcd("writes", MANY));
    if (singles) {
      rates(jetcd("writes", 1), ONE_WRITE);
    }
    rates(jetcd("reads", MANY), READS);
    if (singles) {
      rates(jetcd("reads", 1), (loader, time) -> loader.read(1, time));
    }
    // Last, since the watchers stay and would slow the other writes.
    Load watched = (loader, time) -> loader.writeWatched(WATCHERS, time);
    warmUp(WARM_UP.multipliedBy(2), watched);
    race(WATCHED, TURN, watched);
    add(each -> KvRows.latency(each, WATCHED));
    return rows;
  }

  List<Row> queues() throws InterruptedException {
    warmUp(FIRST_WARM_UP, WRITES);
    race(JOBS, TURN, WRITES);
    addRates(JOBS, "jobs/s");
    return rows;
  }

  /// All loads of [#etcdApi], with our ratios to etcd and their targets. The contenders are as in
  /// [#ETCD_KINDS].
  List<Row> etcdApiWithTargets() throws InterruptedException {
    var _ = etcdApi(true);
    KvContender ours = contenders.getFirst();
    KvContender etcd = contenders.getLast();
    for (String operations : List.of("writes", "reads")) {
      rows.add(KvRows.rates(ours, "ours", etcd, jetcd(operations, MANY), 2));
      rows.add(KvRows.rates(ours, "ours", etcd, jetcd(operations, 1), 1));
    }
    Figure ratio = Figure.atMost("p50 ÷ etcd: " + WATCHED, "ratio", 1);
    rows.add(KvRows.ratio(ratio, ours, etcd, WATCHED, KvMeasured::p50Nanos));
    return rows;
  }

  /// As [#queues], with the ratios of the first contender to the others and their targets.
  List<Row> queuesWithTargets() throws InterruptedException {
    var _ = queues();
    for (KvContender peer : contenders.subList(1, contenders.size())) {
      rows.add(KvRows.rates(contenders.getFirst(), "ours", peer, JOBS, 1));
    }
    return rows;
  }

  private static String jetcd(String operations, int inFlight) {
    return "jetcd, " + operations + ", " + inFlight + " in flight";
  }

  private void manyWrites(String name) throws InterruptedException {
    warmUp(FIRST_WARM_UP, WRITES);
    // Only now, since a cold store needs many times as long to create all keys.
    for (KvContender contender : contenders) {
      contender.warmUp(loader -> loader.writeFirst(KvRecords.KEYS), Long.MAX_VALUE, 1);
    }
    race(name, TURN, WRITES);
    addRates(name, "operations/s");
  }

  private void rates(String name, Load load) throws InterruptedException {
    warmUp(WARM_UP, load);
    race(name, SHORT_TURN, load);
    addRates(name, "operations/s");
  }

  private void warmUp(Duration time, Load load) throws InterruptedException {
    progress.accept("warming up");
    for (KvContender contender : contenders) {
      Duration own = NATIVE.contains(contender.kind()) ? time.dividedBy(CLIENT_SHARE) : time;
      Duration slice = extent.time(own).dividedBy(WARM_UP_SLICES);
      contender.warmUp(loader -> load.run(loader, slice), Long.MAX_VALUE, WARM_UP_SLICES);
    }
  }

  private void race(String name, Duration turn, Load load) throws InterruptedException {
    progress.accept(name);
    KvContender.race(contenders, name, 0, extent.rounds(ROUNDS), loader -> load.run(loader, turn));
  }

  private void addRates(String load, String unit) {
    add(each -> KvRows.own(each, each.kind().title(), load, unit));
  }

  private void add(Function<KvContender, Row> row) {
    contenders.stream().map(row).forEach(rows::add);
  }
}
