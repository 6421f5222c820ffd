package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Contender;
import dev.dcore.bench.figures.Contest;
import dev.dcore.bench.figures.Contest.Load;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.kv.KvContender.Work;
import dev.dcore.bench.process.Dcore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Compares our store and queue with other systems ("peers") for the published benchmark page. It
/// runs one [Contest] per load, on servers that are already running.
final class PublishedRaces {
  /// The title of a second cluster of this build. The ratio between our two identical clusters
  /// shows the measurement noise.
  static final String CONTROL = "control";

  static final List<KvKind> ETCD_KINDS = List.of(KvKind.ETCD_API, KvKind.ETCD);

  private static final int MANY_IN_FLIGHT = 256;
  private static final String RATE = "operations/s";

  /// Time limits for warm-ups. Reads use the short limit, because the preceding writes have already
  /// warmed up most of the code.
  private static final Duration LONG_WARM_UP = Duration.ofSeconds(90);

  private static final Duration SHORT_WARM_UP = Duration.ofSeconds(60);

  // In each load, the number is the minimum count of warm-up operations.
  private static final Load WRITES =
      new Load("writes, 256 in flight", RATE, 300_000, LONG_WARM_UP, true);
  private static final Load READS = new Load("reads, 256 in flight", RATE, 300_000, SHORT_WARM_UP);
  private static final Load ONE_WRITE = new Load("writes, 1 in flight", RATE, 20_000, LONG_WARM_UP);
  private static final Load JETCD_WRITES = new Load(jetcd(WRITES), RATE, 50_000, LONG_WARM_UP);
  private static final Load TLS_WRITES =
      new Load("jetcd with TLS, " + WRITES.name(), RATE, 50_000, LONG_WARM_UP);
  private static final Load JETCD_READS = new Load(jetcd(READS), RATE, 50_000, SHORT_WARM_UP);
  private static final Load JOBS =
      new Load("jobs, " + JobLoad.WORKERS + " workers", "jobs/s", 50_000, LONG_WARM_UP);

  /// The length of an extra write warm-up for ZooKeeper, which does not take part in [#WRITES].
  private static final Duration CATCH_UP = Duration.ofSeconds(15);

  private final List<KvContender> contenders;
  private final Extent extent;
  private final Consumer<String> progress;
  private final List<Row> rows = new ArrayList<>();

  /// Prepares a comparison.
  ///
  /// @param contenders the systems to compare, with ours first
  /// @param extent whether to measure in full, or only to check that the benchmark works
  /// @param progress a callback that receives a short description of each step
  PublishedRaces(List<KvContender> contenders, Extent extent, Consumer<String> progress) {
    this.contenders = contenders;
    this.extent = extent;
    this.progress = progress;
  }

  /// Compares the key-value stores. A warm-up takes a minute per system, so each load runs only
  /// against the peers that are fastest under that load. A system is stopped after its last load.
  List<Row> store(Dcore dcore) throws InterruptedException {
    String ours = KvKind.CLIENT.title();
    String member = KvKind.DCORE.title();
    String jraft = KvKind.JRAFT.title();
    String aeron = KvKind.AERON.title();
    String zooKeeper = KvKind.ZOOKEEPER.title();
    try (Floor floor = new Floor(dcore, MANY_IN_FLIGHT)) {
      compare(
          WRITES, writes(MANY_IN_FLIGHT), findByTitle(ours, member, jraft, aeron, CONTROL), floor);
    }
    findByTitle(aeron, CONTROL).forEach(KvContender::close);

    fill(findByTitle(ours, jraft, zooKeeper));
    compare(READS, reads(MANY_IN_FLIGHT), findByTitle(ours, member, jraft));
    findByTitle(jraft).forEach(KvContender::close);

    for (KvContender contender : findByTitle(zooKeeper)) {
      contender.run(loader -> loader.write(MANY_IN_FLIGHT, extent.time(CATCH_UP)));
    }
    try (Floor floor = new Floor(dcore, 1)) {
      compare(ONE_WRITE, writes(1), findByTitle(ours, member, zooKeeper), floor);
    }
    return rows;
  }

  List<Row> etcdApi() throws InterruptedException {
    compare(JETCD_WRITES, writes(MANY_IN_FLIGHT), contenders);
    fill(contenders);
    compare(JETCD_READS, reads(MANY_IN_FLIGHT), contenders);
    return rows;
  }

  List<Row> etcdApiWithTls() throws InterruptedException {
    compare(TLS_WRITES, writes(MANY_IN_FLIGHT), contenders);
    return rows;
  }

  List<Row> queues() throws InterruptedException {
    compare(JOBS, writes(MANY_IN_FLIGHT), contenders);
    return rows;
  }

  private static String jetcd(Load load) {
    return "jetcd, " + load.name();
  }

  private static Work writes(int inFlight) {
    return (loader, time) -> loader.write(inFlight, time);
  }

  private static Work reads(int inFlight) {
    return (loader, time) -> loader.read(inFlight, time);
  }

  private List<KvContender> findByTitle(String... titles) {
    return contenders.stream().filter(each -> List.of(titles).contains(each.title())).toList();
  }

  /// Writes every key once, because the random writes may have missed keys that reads will ask for.
  private static void fill(List<KvContender> stores) throws InterruptedException {
    for (KvContender each : stores) {
      each.run(loader -> loader.preload(KvRecords.KEYS));
    }
  }

  private void compare(Load load, Work work, List<KvContender> stores, Contender... others)
      throws InterruptedException {
    List<Contender> all = new ArrayList<>();
    stores.forEach(each -> all.add(each.withWorkload(work)));
    all.addAll(List.of(others));
    rows.addAll(new Contest(extent, progress).rows(load, all));
  }
}
