package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Extent;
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
    Load oneWrite = (loader, time) -> loader.write(1, time);
    warmUp(WARM_UP, oneWrite);
    race(one, SHORT_TURN, oneWrite);
    addRates(one, "operations/s");
    add(each -> KvRows.tail(each, one));

    String fixed = "writes, " + FIXED_RATE + " a second";
    race(fixed, SHORT_TURN, (loader, time) -> loader.writePaced(FIXED_RATE, time));
    add(each -> KvRows.tail(each, fixed));

    manyReads("reads, " + MANY + " in flight");
    return rows;
  }

  List<Row> etcdApi() throws InterruptedException {
    manyWrites("jetcd, writes, " + MANY + " in flight");
    manyReads("jetcd, reads, " + MANY + " in flight");
    // Last, since the watchers stay and would slow the other writes.
    String name = "jetcd, a write reaches " + EtcdApiRace.WATCHERS + " watchers";
    Load watched = (loader, time) -> loader.writeWatched(EtcdApiRace.WATCHERS, time);
    warmUp(WARM_UP.multipliedBy(2), watched);
    race(name, TURN, watched);
    add(each -> KvRows.latency(each, name));
    return rows;
  }

  List<Row> queues() throws InterruptedException {
    String jobs = "jobs, " + JobLoad.WORKERS + " workers";
    warmUp(FIRST_WARM_UP, WRITES);
    race(jobs, TURN, WRITES);
    addRates(jobs, "jobs/s");
    return rows;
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

  private void manyReads(String name) throws InterruptedException {
    warmUp(WARM_UP, READS);
    race(name, SHORT_TURN, READS);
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
