package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Benchmark;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Table;
import dev.dcore.bench.process.Dcore;
import dev.dcore.bench.process.Release;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// `dcore bench kv`: compares our replicated store with other stores ("peers"). Each store runs as
/// three processes on this host, syncs its writes, and gets the same load.
///
/// All stores run at the same time, but only one is under load at any moment, for a few seconds (a
/// "turn"). In a round, each store gets one turn. The order changes from round to round, so that a
/// temporary slowdown of the machine affects all stores alike. A reported ratio is the median of
/// the per-round ratios, except in [PublishedRaces].
public final class Kv {
  private static final String HEAD =
      """
      # The replicated store, measured

      Written by `./dcore bench kv --report DIRECTORY`; do not edit.

      - Each key-value store runs as three processes on one host, syncs a write before
        acknowledging it, and is accessed through its own client. The notes list versions and
        settings.
      - A separate process generates the load, on the same CPUs as the stores. Values are 256
        bytes long. Each row states the number of concurrent operations.
      - The stores take three-second turns, in an order that varies between rounds. Before each
        load, a store warms up with 20,000 operations, or for at most 30 seconds. Each value is
        the median over a store's turns, and each ratio is the median of the per-round ratios.
      - Syncs and bytes are counted in separate turns. The byte count includes every write to the
        disk.
      - *÷* is our value divided by that of the store in the column *baseline*.
      - Rows labelled *under way* access our store through a node that joins the cluster but holds
        no replica. Other rows call this node *our member*.
      - *Our client* is `DcoreClient`, which calls the admin API without joining the cluster. It
        uses the same agents as the member. Like jetcd, it connects to the leader.
      - Rows labelled *in flight* use two-second turns and at most ten warm-up turns. The load
        with 256 concurrent operations runs before the sequential load.
      - *jetcd*: the same client runs against our etcd API and against etcd. Throughput is
        measured in six pairs of turns after JIT compilation has subsided, and the ratio is the
        geometric mean over the pairs. Job throughput is measured in the same way.
      - *Watchers*: each watcher watches all keys on its own stream. Keys are written one at a
        time, and latency is measured until the last watcher has received the event.
      - *Jobs*: one process enqueues 256-byte jobs and runs 16 workers. It keeps 256 jobs in
        flight. A worker takes one job and does no work. It then acknowledges the job and requests
        the next in a single round trip. A job counts as complete once its put is confirmed and a
        worker has received it, so up to 16 counted jobs may still be unacknowledged. Our queue is
        accessed through `DcoreClient` and `JobQueue.work`. *With 1,000 keys*, each job has a random
        key; the plain jobs that it is compared with use the same agents.
      - The queues give different guarantees. Ours syncs every put, take and acknowledgement on a
        majority of three agents before responding, using group commit. beanstalkd is a single,
        unreplicated process. It syncs every put and delete individually, and does not log takes.
        NATS JetStream confirms a put once a majority of three servers has received it. It syncs
        at most once a minute, so a power failure can lose confirmed jobs. This is not
        configurable in version 2.9.
      - *State*: the agents run with `--state rocksdb --memory 320m`. Values are 60 KiB long, and
        64 writes are in flight.
      - *Calibrated* and *predicted*: these rows show how far the simulator's median latency
        deviates from that of three real agents. The agents' links are delayed to imitate the
        named regions, and the leader is in the first region. The *calibrated* rows are used to
        fit the simulator's message and sync times. This part needs root to create a network
        namespace.
      - *Token and audit*: `DcoreClient` writes to agents that have certificates, in two-second
        turns with 256 writes in flight. The baseline, labelled *neither*, has no access checks
        and no auditing: it uses the agent's own token, and auditing of client writes is disabled.
      - *Monitored*: the agents export metrics, logs, and traces of 1% of the writes to a
        collector. The baseline agents export nothing, but still maintain the counters for
        `/metrics`. Both clusters receive writes over HTTP, in two-second turns with 64 writes in
        flight.
      """;

  private static final Table TABLE =
      Table.of(
          "figure|value|unit|runs|p50Micros=p50, µs|p99Micros=p99, µs|errors|"
              + "syncsPerWrite=syncs per write, by node|writtenPerPayload=written ÷ payload|"
              + "baseline|ratio=÷|target|met");

  private static final List<String> SKIPPED_IN_QUICK_RUN =
      List.of(
          "16, 64 and 1,000 in flight",
          "all peers but etcd",
          "syncs with 256 in flight",
          "the client",
          "jetcd against our agents",
          "queues",
          "failover",
          "restart");

  private static final List<KvKind> QUEUES = List.of(KvKind.QUEUE, KvKind.BEANSTALKD, KvKind.NATS);

  private static final List<Integer> OUTSTANDING = List.of(1, 16, 64, 256, 1_000);
  private static final List<Integer> QUICK_OUTSTANDING = List.of(1, 256);
  private static final int READS_OUTSTANDING = 256;
  private static final int ROUNDS = 7;

  /// Writes per second in the fixed-rate load. Even the slowest store can sustain this rate.
  private static final int FIXED_RATE = 1_000;

  private static final int QUICK_ROUNDS = 3;
  private static final Duration TURN = Duration.ofSeconds(3);
  private static final Duration QUICK_TURN = Duration.ofSeconds(1);

  private static final List<KvKind> PUBLISHED =
      List.of(KvKind.DCORE, KvKind.JRAFT, KvKind.AERON, KvKind.ZOOKEEPER);

  private final Dcore dcore;
  private final Consumer<String> progress;
  private int comparisonCount;

  private Kv(Dcore dcore, Consumer<String> progress) {
    this.dcore = dcore;
    this.progress = progress;
  }

  /// @param peerNames the stores to compare with, or empty for the default
  /// @param progress receives a short description of each step
  public static Benchmark benchmark(Dcore dcore, List<String> peerNames, Consumer<String> progress)
      throws CommandFailed {
    Set<KvKind> peers = peers(peerNames);
    Kv kv = new Kv(dcore, progress);
    Set<KvKind> etcd = EnumSet.of(KvKind.ETCD);
    Set<KvKind> fullRunPeers = peers.isEmpty() ? EnumSet.copyOf(KvKind.peers()) : peers;
    Set<KvKind> quickRunPeers = peers.isEmpty() ? etcd : peers;
    ClientRaces clients = new ClientRaces(progress);
    return new Benchmark(
        "kv",
        "kv-bench",
        HEAD,
        TABLE,
        List.of(
            // Throughput, latency, syncs and bytes written.
            new Benchmark.Part("load", () -> kv.compareOursWith(fullRunPeers, kv::allLoads)),
            new Benchmark.Part("client", () -> kv.compare(ClientRaces.KINDS, clients::compare)),
            new Benchmark.Part(
                "etcd",
                () ->
                    kv.compare(
                        PublishedRaces.ETCD_KINDS,
                        each -> kv.publishedComparisons(each).etcdApiWithTargets())),
            new Benchmark.Part(
                "queues",
                () ->
                    kv.compare(QUEUES, each -> kv.publishedComparisons(each).queuesWithTargets())),
            new Benchmark.Part("job-keys", kv::jobKeys),
            new Benchmark.Part(
                "limiter",
                () -> kv.compare(PermitLoad.KINDS, KvContender.FEW_KEYS, PermitLoad::rows)),
            // Measures leader failover and a restart with a large log. The only peer here is etcd.
            new Benchmark.Part(
                "failures", () -> kv.compareOursWith(etcd, new KvFailures(progress)::rows)),
            new Benchmark.Part("state", () -> new KvLargeState(dcore, progress).rows()),
            new Benchmark.Part("predictions", false, () -> KvPredictions.rows(dcore, progress)),
            new Benchmark.Part(
                "rights",
                () -> {
                  progress.accept("measuring the overhead of access checks and auditing");
                  return KvRights.rows(dcore);
                }),
            new Benchmark.Part(
                "monitoring",
                () -> {
                  progress.accept("measuring the overhead of monitoring");
                  return KvMonitoring.rows(dcore);
                })),
        () ->
            kv.compareOursWith(
                quickRunPeers,
                each -> kv.load(each, QUICK_OUTSTANDING, QUICK_ROUNDS, QUICK_TURN, 1)),
        SKIPPED_IN_QUICK_RUN);
  }

  private List<Row> jobKeys() throws InterruptedException {
    Entry keyed = entries(List.of(KvKind.KEYED_QUEUE)).getFirst();
    return run(
        List.of(keyed, new Entry("ours without keys", KvKind.QUEUE, keyed.dcore)),
        KvContender.FEW_KEYS,
        each -> publishedComparisons(each).jobKeysWithTargets());
  }

  /// Measures writes and reads through a cluster member, for the published benchmark page. It
  /// compares this build with three peers and with a second cluster of this build.
  public static List<Row> store(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    Kv kv = new Kv(dcore, progress);
    List<Entry> entries = new ArrayList<>(kv.entries(PUBLISHED));
    // A second cluster of this build serves as a control: any difference from the first cluster is
    // measurement noise. The control runs last, furthest from the first cluster, so that it shows
    // the worst case of drift in the machine's speed.
    Dcore control = dcore.in(dcore.scratch().resolve("control"));
    entries.add(new Entry(PublishedRaces.CONTROL, KvKind.DCORE, control));
    Comparison comparison = stores -> new PublishedRaces(stores, extent, progress).store();
    return kv.run(entries, KvContender.FEW_KEYS, comparison);
  }

  /// Measures our etcd API and etcd itself with the same jetcd client, for the published benchmark
  /// page.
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

  /// Measures the writes of this build and of each [Release].
  public static List<Row> releaseWrites(Dcore dcore, Extent extent, Consumer<String> progress)
      throws TestbedFailed, InterruptedException {
    return new Kv(dcore, progress)
        .compareWithReleases(
            KvKind.DCORE, stores -> new PublishedRaces(stores, extent, progress).writesOnly());
  }

  /// Measures the jobs of this build and of each [Release].
  public static List<Row> releaseJobs(Dcore dcore, Extent extent, Consumer<String> progress)
      throws TestbedFailed, InterruptedException {
    return new Kv(dcore, progress)
        .compareWithReleases(
            KvKind.QUEUE, stores -> new PublishedRaces(stores, extent, progress).queues());
  }

  private List<Row> compareWithReleases(KvKind kind, Comparison comparison)
      throws TestbedFailed, InterruptedException {
    List<Entry> entries = new ArrayList<>(entries(List.of(kind)));
    for (Release release : Release.values()) {
      entries.add(new Entry(release.title(), kind, dcore.released(release)));
    }
    return run(entries, KvContender.FEW_KEYS, comparison);
  }

  /// Measures how soon a write succeeds after the leader is killed, in our store and in etcd, for
  /// the published benchmark page.
  public static List<Row> failover(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    return new Kv(dcore, progress)
        .compare(
            PublishedRaces.ETCD_KINDS,
            0,
            stores -> new KvFailures(progress).published(stores, extent));
  }

  /// Runs jobs through our queue and through NATS JetStream, for the published benchmark page.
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

  private PublishedRaces publishedComparisons(List<KvContender> contenders) {
    return new PublishedRaces(contenders, Extent.FULL, progress);
  }

  /// @param words the values of `--peer`
  private static Set<KvKind> peers(List<String> words) throws CommandFailed {
    Map<String, KvKind> kindsByName = new LinkedHashMap<>();
    KvKind.peers().forEach(kind -> kindsByName.put(kind.word(), kind));
    Set<KvKind> peers = EnumSet.noneOf(KvKind.class);
    for (String word : words) {
      KvKind kind = kindsByName.get(word);
      if (kind == null) {
        throw CommandFailed.unknown("store", word, List.copyOf(kindsByName.keySet()));
      }
      peers.add(kind);
    }
    return peers;
  }

  @FunctionalInterface
  private interface Comparison {
    /// Runs a comparison.
    ///
    /// @param contenders the running stores, with ours first
    List<Row> rows(List<KvContender> contenders) throws InterruptedException;
  }

  private List<Row> compareOursWith(Set<KvKind> peers, Comparison comparison)
      throws InterruptedException {
    Set<KvKind> kinds = EnumSet.of(KvKind.DCORE);
    kinds.addAll(peers);
    return compare(List.copyOf(kinds), comparison);
  }

  private List<Row> compare(List<KvKind> kinds, Comparison comparison) throws InterruptedException {
    return compare(kinds, KvRecords.KEYS, comparison);
  }

  /// @param keys how many keys to write beforehand; a read load needs all of them
  private List<Row> compare(List<KvKind> kinds, int keys, Comparison comparison)
      throws InterruptedException {
    return run(entries(kinds), keys, comparison);
  }

  /// A store that takes part in a comparison, but has not been started yet.
  ///
  /// @param dcore the build and the working directory to use for the store
  private record Entry(String title, KvKind kind, Dcore dcore) {}

  private List<Entry> entries(List<KvKind> kinds) {
    // A fresh directory, so that no data is left from the previous comparison.
    Dcore workspace = dcore.in(dcore.scratch().resolve("race-" + ++comparisonCount));
    return kinds.stream().map(kind -> new Entry(kind.title(), kind, workspace)).toList();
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
      Figure figure = Figure.atLeast("replicated writes", "writes/s", Figure.NONE);
      return List.of(Row.of(figure, Samples.failed(e)));
    } finally {
      contenders.forEach(KvContender::close);
    }
  }

  private List<Row> allLoads(List<KvContender> contenders) throws InterruptedException {
    List<Row> rows = new ArrayList<>(load(contenders, OUTSTANDING, ROUNDS, TURN, 1_000));
    String fixed = "writes, " + FIXED_RATE + " a second";
    runRounds(contenders, fixed, ROUNDS, loader -> loader.writePaced(FIXED_RATE, TURN));
    contenders.forEach(each -> rows.add(KvRows.tail(each, fixed)));
    return rows;
  }

  /// Measures writes at each concurrency level in `outstanding`, and then measures reads.
  ///
  /// @param countedMax the highest concurrency at which to count syncs and bytes as well. Counting
  ///   them takes extra time
  private List<Row> load(
      List<KvContender> contenders,
      List<Integer> outstanding,
      int rounds,
      Duration turn,
      int countedMax)
      throws InterruptedException {
    for (int each : outstanding) {
      String load = KvRows.writes(each);
      runRounds(contenders, load, rounds, loader -> loader.write(each, turn));
      for (KvContender contender : each > countedMax ? List.<KvContender>of() : contenders) {
        contender.count(load, loader -> loader.write(each, turn));
      }
    }
    String reads = KvRows.reads(READS_OUTSTANDING);
    runRounds(contenders, reads, rounds, loader -> loader.read(READS_OUTSTANDING, turn));
    return new KvRows(contenders, outstanding).all(reads);
  }

  private void runRounds(
      List<KvContender> contenders, String load, int rounds, KvContender.Turn turn)
      throws InterruptedException {
    progress.accept(load);
    int warmTurnsMax = rounds == QUICK_ROUNDS ? 1 : KvContender.WARM_TURNS_MAX;
    KvContender.runRounds(contenders, load, warmTurnsMax, rounds, turn);
  }
}
