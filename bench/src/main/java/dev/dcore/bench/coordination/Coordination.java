package dev.dcore.bench.coordination;

import static dev.dcore.bench.coordination.Access.CLIENT;
import static dev.dcore.bench.coordination.Access.CURATOR;
import static dev.dcore.bench.coordination.Access.ETCD;
import static dev.dcore.bench.coordination.Access.HAZELCAST_CLIENT;
import static dev.dcore.bench.coordination.Access.HAZELCAST_MEMBER;
import static dev.dcore.bench.coordination.Access.JETCD;
import static dev.dcore.bench.coordination.Access.RAFT;
import static dev.dcore.bench.coordination.Access.TMPFS_CLIENT;
import static dev.dcore.bench.coordination.Access.ZOOKEEPER;

import dev.dcore.bench.figures.Benchmark;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Rounds;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Table;
import dev.dcore.bench.kv.KvKind;
import dev.dcore.bench.kv.KvPlace;
import dev.dcore.bench.kv.KvSystem;
import dev.dcore.bench.process.Dcore;
import dev.dcore.bench.process.Scratch;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// `dcore bench coordination`: measures locks, elections, watches and keys on embedded Raft, etcd
/// and ZooKeeper, and compares our API with jetcd, Curator and Hazelcast.
///
/// Each workload is measured in several rounds. In a round, the clients run the workload one after
/// another, each for a short time that is called its "turn".
public final class Coordination {
  private static final String HEAD =
      """
      # Coordination, measured

      Written by `./dcore bench coordination --report DIRECTORY`; do not edit.

      - Each coordinator runs as three processes on one host. All except Hazelcast, which keeps
        nothing on disk, sync a write before acknowledging it. Each client runs in its own process
        and connects to the leader, because calls through a follower are slower. All processes
        share the same CPUs.
      - Values are 256 bytes long, and reads are linearizable. Both ZooKeeper clients send a dummy
        write before each read, because `sync` still allows stale reads during a leader change.
      - Threads acquire and release locks in a loop. Depending on the workload, each thread has
        its own lock or all contend for one. *jetcd* uses etcd's lock service, *Curator* uses
        `InterProcessMutex`, and *Hazelcast* uses the `FencedLock` of its CP subsystem.
      - *Embedded Raft* and Hazelcast's *lite member* are non-voting members of their clusters.
        The other clients are remote. Workloads with two sessions use two clients in one process.
      - The session timeout is 10 seconds. To measure recovery, a lock's holder is killed with
        `kill -9` while another process waits for the lock.
      - A watched key is written 200 times per second, after a 45-second warm-up at 500 per
        second. Latency is measured from the start of the put until the watcher gets the event.
      - The clients take turns, in an order that varies between rounds. Each value is the median
        over a client's turns, and each ratio is the median of the per-round ratios.
      - *Failover* is the time from killing the leader, a `./dcore elect` process, with `kill -9`
        until the next candidate is elected. It is divided by the 10-second lease.
      - The message count of a lock handover is the number of store calls between the release and
        the next acquisition. It is measured on an in-memory store.
      """;

  private static final Table TABLE = Table.of("figure|value|unit|runs|target|met");

  private static final List<String> SLOW =
      List.of("ZooKeeper", "Hazelcast", "contended locks", "failover of an election");

  /// How many rounds a measurement has, and how long its phases last.
  ///
  /// @param firstWarmUp the JIT warm-up time for the first workload. Clients that share servers
  ///   divide this time among them, so that all servers are equally warm
  /// @param warmUp how long each client warms up for every later workload
  /// @param kills how many lock holders are killed in each system
  private record Timing(
      int rounds,
      int watchRounds,
      Duration turn,
      Duration firstWarmUp,
      Duration warmUp,
      int kills) {}

  /// A full run uses many short turns, because the clients differ only slightly and the machine's
  /// speed varies within seconds. Watches get more rounds because their p99 is noisy: a turn has
  /// only about 200 events.
  private static final Timing FULL =
      new Timing(31, 93, Duration.ofSeconds(1), Duration.ofSeconds(30), Duration.ofSeconds(15), 0);

  private static final Timing QUICK =
      new Timing(3, 3, Duration.ofMillis(500), Duration.ofSeconds(2), Duration.ofSeconds(1), 0);

  /// The timing of the lock comparisons. Only the first load needs a long warm-up, because all lock
  /// loads run the same code.
  private static final Timing LOCK_TIMING =
      new Timing(7, 0, Duration.ofMillis(500), Duration.ofSeconds(30), Duration.ofSeconds(1), 3);

  /// The warm-up is extended by this factor for servers that run on a JVM. It is also extended for
  /// the watch workload, which performs few operations per second.
  private static final int WARM_UP_FACTOR = 3;

  /// The last argument of each comparison is the target for the ratio of the first client's result
  /// to the second's.
  private static final List<Comparison> COMPARISONS =
      List.of(
          new Comparison(Load.PUTS, ETCD, JETCD, 0.9),
          new Comparison(Load.GETS, ETCD, JETCD, 0.9),
          new Comparison(Load.PUTS, ZOOKEEPER, CURATOR, 0.9),
          new Comparison(Load.GETS, ZOOKEEPER, CURATOR, 0.9),
          new Comparison(Load.LOCKS, RAFT, ETCD, 2),
          new Comparison(Load.LOCKS, RAFT, JETCD, Figure.NONE),
          new Comparison(Load.WATCHES, RAFT, ETCD, 0.7));

  /// Remote clients are compared with remote clients, and cluster members with cluster members.
  /// Hazelcast keeps nothing on disk, so it is also compared with our store on tmpfs.
  private static final List<Comparison> LOCK_COMPARISONS =
      List.of(
          new Comparison(Load.LOCKS, CLIENT, CURATOR, 2),
          new Comparison(Load.LOCKS, CLIENT, HAZELCAST_CLIENT, 1),
          new Comparison(Load.LOCKS, CLIENT, JETCD, Figure.NONE),
          new Comparison(Load.LOCKS, RAFT, HAZELCAST_MEMBER, 1),
          new Comparison(Load.LOCKS, TMPFS_CLIENT, HAZELCAST_CLIENT, Figure.NONE),
          new Comparison(Load.ONE_LOCK, CLIENT, CURATOR, 2),
          new Comparison(Load.ONE_LOCK, CLIENT, HAZELCAST_CLIENT, Figure.NONE),
          new Comparison(Load.ONE_LOCK, RAFT, HAZELCAST_MEMBER, Figure.NONE),
          new Comparison(Load.ONE_LOCK, TMPFS_CLIENT, HAZELCAST_CLIENT, Figure.NONE),
          new Comparison(Load.CROWD, CLIENT, CURATOR, 2),
          new Comparison(Load.CROWD, CLIENT, HAZELCAST_CLIENT, 1),
          new Comparison(Load.CROWD, RAFT, HAZELCAST_MEMBER, 1),
          new Comparison(Load.RIVALS, CLIENT, CURATOR, 2),
          new Comparison(Load.RIVALS, CLIENT, HAZELCAST_CLIENT, Figure.NONE),
          new Comparison(Load.RELEASES, CLIENT, CURATOR, Figure.NONE),
          new Comparison(Load.RELEASES, CLIENT, HAZELCAST_CLIENT, Figure.NONE));

  /// The clients that take part in the lock recovery measurement, which kills a lock's holder.
  private static final List<Access> KILLED = List.of(CLIENT, CURATOR, HAZELCAST_CLIENT);

  private final Dcore dcore;
  private final Consumer<String> progress;

  private Coordination(Dcore dcore, Consumer<String> progress) {
    this.dcore = dcore;
    this.progress = progress;
  }

  /// @param progress receives a short description of each step
  public static Benchmark benchmark(Dcore dcore, Consumer<String> progress) {
    Coordination suite = new Coordination(dcore, progress);
    return new Benchmark(
        "coordination",
        "coordination-bench",
        HEAD,
        TABLE,
        List.of(
            new Benchmark.Part("load", () -> suite.compare(COMPARISONS, FULL)),
            new Benchmark.Part("locks", suite::allLocks),
            new Benchmark.Part("failover", suite::failover),
            new Benchmark.Part("handovers", () -> List.of(Handovers.row()))),
        suite::quick,
        SLOW);
  }

  /// Compares our locks with Curator's and with those of our last release, for the published
  /// results.
  public static List<Row> locks(Dcore dcore, Extent extent, Consumer<String> progress)
      throws TestbedFailed, InterruptedException {
    return PublishedLocks.besideCurator(dcore, extent, progress);
  }

  /// Measures the loads of [#locks] on this build and on earlier releases.
  public static List<Row> releaseLocks(Dcore dcore, Extent extent, Consumer<String> progress)
      throws TestbedFailed, InterruptedException {
    return PublishedLocks.besideReleases(dcore, extent, progress);
  }

  /// Measures how soon a waiter acquires a lock after its holder is killed, for the published
  /// results.
  public static List<Row> killedHolders(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    Duration none = Duration.ZERO;
    return new Coordination(dcore, progress)
        .compare(List.of(), new Timing(0, 0, none, none, none, extent.rounds(LOCK_TIMING.kills)));
  }

  private List<Row> allLocks() throws InterruptedException {
    // Use a separate directory, because the benchmark's other parts leave their servers' data
    // behind.
    Dcore isolatedDcore = dcore.in(dcore.scratch().resolve("locks"));
    return new Coordination(isolatedDcore, progress).compare(LOCK_COMPARISONS, LOCK_TIMING);
  }

  private List<Row> failover() throws InterruptedException {
    progress.accept("measuring election failover");
    return List.of(Failover.row(dcore));
  }

  private List<Row> quick() throws InterruptedException {
    List<Comparison> withoutZooKeeper =
        COMPARISONS.stream().filter(each -> each.subject() != ZOOKEEPER).toList();
    List<Row> rows = new ArrayList<>(compare(withoutZooKeeper, QUICK));
    rows.add(Handovers.row());
    return rows;
  }

  /// Starts the servers and clients, runs the comparisons, and stops all processes.
  private List<Row> compare(List<Comparison> comparisons, Timing timing)
      throws InterruptedException {
    Map<String, KvSystem> servers = new LinkedHashMap<>();
    Map<Access, Program> programs = new EnumMap<>(Access.class);
    List<Scratch> inMemory = new ArrayList<>();
    Stream<Access> killed = timing.kills > 0 ? KILLED.stream() : Stream.empty();
    List<Access> accesses =
        Stream.concat(comparisons.stream().flatMap(Coordination::clientsOf), killed)
            .distinct()
            .toList();
    try {
      for (Access access : accesses) {
        progress.accept("starting three servers and a client: " + access.title());
        programs.put(access, start(access, servers, inMemory));
      }
      Map<Load, List<Program>> clientsByLoad = new LinkedHashMap<>();
      for (Comparison each : comparisons) {
        List<Program> clients = clientsByLoad.computeIfAbsent(each.load(), _ -> new ArrayList<>());
        clientsOf(each)
            .map(programs::get)
            .filter(client -> !clients.contains(client))
            .forEach(clients::add);
      }
      List<Row> rows = new ArrayList<>(takeTurns(clientsByLoad, timing));
      comparisons.forEach(each -> rows.add(ratio(each, programs)));
      if (timing.kills > 0) {
        progress.accept("killing lock holders");
        List<Program> waiters =
            KILLED.stream().map(each -> Objects.requireNonNull(programs.get(each))).toList();
        rows.addAll(KilledHolders.rows(dcore, waiters, timing.kills));
      }
      return rows;
    } finally {
      programs.values().forEach(Program::close);
      servers.values().forEach(KvSystem::close);
      inMemory.forEach(Scratch::close);
    }
  }

  private List<Row> takeTurns(Map<Load, List<Program>> clientsByLoad, Timing timing)
      throws InterruptedException {
    progress.accept("warming up");
    boolean first = true;
    for (Map.Entry<Load, List<Program>> entry : clientsByLoad.entrySet()) {
      for (Program each : entry.getValue()) {
        String cluster = each.access().cluster();
        long clients =
            entry.getValue().stream().filter(it -> it.access().cluster().equals(cluster)).count();
        Duration warmUp = first ? timing.firstWarmUp.dividedBy(clients) : timing.warmUp;
        boolean longer = each.access().servers() != KvKind.ETCD || entry.getKey() == Load.WATCHES;
        each.runAndRecord(entry.getKey(), warmUp.multipliedBy(longer ? WARM_UP_FACTOR : 1), false);
      }
      first = false;
    }
    List<Row> rows = new ArrayList<>();
    for (Map.Entry<Load, List<Program>> entry : clientsByLoad.entrySet()) {
      Load load = entry.getKey();
      progress.accept(load.title());
      for (int round = 0;
          round < (load == Load.WATCHES ? timing.watchRounds : timing.rounds);
          round++) {
        for (Program each : Rounds.order(entry.getValue(), round)) {
          each.runAndRecord(load, timing.turn, true);
        }
      }
      entry.getValue().forEach(each -> rows.add(each.row(load)));
    }
    return rows;
  }

  private static Stream<Access> clientsOf(Comparison comparison) {
    return Stream.of(comparison.subject(), comparison.baseline());
  }

  /// Starts a client process, and its servers if they are not running yet.
  ///
  /// @param inMemory the directories on tmpfs that the caller must delete. If this method creates
  ///   one, it adds it to the list
  private Program start(Access access, Map<String, KvSystem> servers, List<Scratch> inMemory)
      throws InterruptedException {
    Program program = new Program(access);
    try {
      KvSystem system = servers.get(access.cluster());
      if (system == null) {
        Dcore isolatedDcore = dcore.in(dcore.scratch().resolve(access.cluster()));
        if (access == TMPFS_CLIENT) {
          inMemory.add(Scratch.inMemory());
          isolatedDcore = dcore.in(inMemory.getLast().directory());
        }
        system = new KvSystem(new KvPlace(isolatedDcore, access.servers()));
        servers.put(access.cluster(), system);
      }
      program.start(dcore, system);
    } catch (TestbedFailed e) {
      program.fail(e);
    }
    return program;
  }

  /// Returns the median of the per-round ratios.
  private static Row ratio(Comparison comparison, Map<Access, Program> programs) {
    Samples subject =
        Objects.requireNonNull(programs.get(comparison.subject())).samples(comparison.load());
    Samples baseline =
        Objects.requireNonNull(programs.get(comparison.baseline())).samples(comparison.load());
    return Row.of(
        comparison.figure(),
        Samples.ratios(subject.taken(), baseline.taken())
            .withErrors(subject.error(), baseline.error()));
  }
}
