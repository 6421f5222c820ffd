package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Starts our store and other stores ("peers") for a comparison. Each runs as three processes on
/// this host, syncs its writes, and gets the same load. All run at the same time, but only one is
/// under load at any moment, for a few seconds (a "turn").
public final class Kv {
  private static final List<KvKind> PUBLISHED =
      List.of(KvKind.CLIENT, KvKind.DCORE, KvKind.JRAFT, KvKind.AERON, KvKind.ZOOKEEPER);

  private final Dcore dcore;
  private final Consumer<String> progress;

  private Kv(Dcore dcore, Consumer<String> progress) {
    this.dcore = dcore;
    this.progress = progress;
  }

  /// Measures writes and reads through a client and through a member. It compares this build with
  /// its peers, with the [Floor], and with a second cluster of this build.
  public static List<Row> store(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    Kv kv = new Kv(dcore, progress);
    List<Entry> entries = new ArrayList<>(kv.entries(PUBLISHED));
    // A second cluster of this build serves as a control: any difference from the first cluster is
    // measurement noise. The control runs late, far from the first cluster, so that it shows
    // the worst case of drift in the machine's speed.
    Dcore control = dcore.in(dcore.scratch().resolve("control"));
    entries.add(new Entry(PublishedRaces.CONTROL, KvKind.CLIENT, control));
    Comparison comparison = stores -> new PublishedRaces(stores, extent, progress).store(dcore);
    return kv.run(entries, KvContender.FEW_KEYS, comparison);
  }

  /// Measures our etcd API and etcd itself with the same jetcd client.
  public static List<Row> etcdApi(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    return new Kv(dcore, progress)
        .compare(
            PublishedRaces.ETCD_KINDS,
            KvContender.FEW_KEYS,
            stores -> new PublishedRaces(stores, extent, progress).etcdApi());
  }

  /// Repeats the writes of [#etcdApi] with mutual TLS on every connection of both systems.
  public static List<Row> etcdApiWithTls(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    return new Kv(dcore, progress)
        .compare(
            List.of(KvKind.ETCD_API_TLS, KvKind.ETCD_TLS),
            KvContender.FEW_KEYS,
            stores -> new PublishedRaces(stores, extent, progress).etcdApiWithTls());
  }

  /// Measures how soon a write succeeds after the leader is killed, in our store and in etcd.
  public static List<Row> failover(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    return new Kv(dcore, progress)
        .compare(
            PublishedRaces.ETCD_KINDS,
            0,
            stores -> new KvFailures(progress).published(stores, extent));
  }

  /// Runs jobs through our queue and through NATS JetStream.
  public static List<Row> queues(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    return new Kv(dcore, progress)
        .compare(
            List.of(KvKind.QUEUE, KvKind.NATS),
            KvContender.FEW_KEYS,
            stores -> new PublishedRaces(stores, extent, progress).queues());
  }

  /// Measures our etcd API under twice the load that it can serve.
  public static List<Row> overload(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    return new Kv(dcore, progress).overload(KvKind.ETCD_API, extent);
  }

  /// Like [#overload(Dcore, Extent, Consumer)], for etcd itself.
  public static List<Row> overloadOfEtcd(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    return new Kv(dcore, progress).overload(KvKind.ETCD, extent);
  }

  private List<Row> overload(KvKind kind, Extent extent) throws InterruptedException {
    return compare(
        List.of(kind), KvContender.FEW_KEYS, stores -> KvOverload.rows(stores.getFirst(), extent));
  }

  @FunctionalInterface
  private interface Comparison {
    /// Runs a comparison.
    ///
    /// @param contenders the running stores, with ours first
    List<Row> rows(List<KvContender> contenders) throws InterruptedException;
  }

  /// @param keys how many keys to write beforehand
  private List<Row> compare(List<KvKind> kinds, int keys, Comparison comparison)
      throws InterruptedException {
    return run(entries(kinds), keys, comparison);
  }

  /// A store that takes part in a comparison, but has not been started yet.
  ///
  /// @param dcore provides the store's working directory
  private record Entry(String title, KvKind kind, Dcore dcore) {}

  private List<Entry> entries(List<KvKind> kinds) {
    return kinds.stream().map(kind -> new Entry(kind.title(), kind, dcore)).toList();
  }

  private List<Row> run(List<Entry> entries, int keys, Comparison comparison)
      throws InterruptedException {
    List<KvContender> contenders = new ArrayList<>();
    Map<KvPlace, KvSystem> systems = new LinkedHashMap<>();
    try {
      for (Entry entry : entries) {
        KvPlace place = new KvPlace(entry.dcore, entry.kind.serverKind());
        KvSystem system = systems.get(place);
        if (system == null) {
          progress.accept("starting a cluster: " + entry.title);
          system = new KvSystem(place);
          systems.put(place, system);
        }
        KvContender contender = new KvContender(system, entry.kind, entry.title);
        contenders.add(contender);
        contender.start(keys);
        progress.accept(contender.version());
      }
      return comparison.rows(contenders);
    } catch (TestbedFailed e) {
      Figure figure = new Figure("replicated writes", "writes/s");
      return List.of(Row.of(figure, Samples.failed(e)));
    } finally {
      contenders.forEach(KvContender::close);
    }
  }
}
