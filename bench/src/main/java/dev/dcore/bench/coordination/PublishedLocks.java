package dev.dcore.bench.coordination;

import dev.dcore.bench.figures.Contender;
import dev.dcore.bench.figures.Contest;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.kv.KvMeasured;
import dev.dcore.bench.kv.KvPlace;
import dev.dcore.bench.kv.KvSystem;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the lock benchmark whose results are published in the documentation. Each run starts fresh
/// processes: for each system, three servers and a remote client that is connected to their leader.
public final class PublishedLocks {
  private static final Duration WARM_UP_MAX = Duration.ofMinutes(2);

  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xms512m",
          "-Xmx512m",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  /// Added to a turn's timeout, to allow for startup and for unanswered operations.
  private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(90);

  /// One load under which the systems are compared.
  ///
  /// @param warmCycles the minimum number of acquisitions during warm-up
  private record Workload(String name, int sessions, int threads, int warmCycles) {}

  /// The loads, in order. Later loads need less warm-up, because they share most code with the
  /// first.
  private static final List<Workload> WORKLOADS =
      List.of(
          new Workload("locks, 16 threads", 1, 16, 20_000),
          new Workload("locks, 1 thread", 1, 1, 10_000),
          new Workload("one lock, 2 clients", 2, 2, 5_000));

  private PublishedLocks() {}

  public static List<Row> rows(Dcore dcore, Extent extent, Consumer<String> progress)
      throws TestbedFailed, InterruptedException {
    List<Cluster> clusters =
        List.of(new Cluster(Access.CLIENT, dcore), new Cluster(Access.CURATOR, dcore));
    List<Row> rows = new ArrayList<>();
    try {
      Contest contest = new Contest(extent, progress);
      for (Workload workload : WORKLOADS) {
        var load = new Contest.Load(workload.name, "locks/s", workload.warmCycles, WARM_UP_MAX);
        rows.addAll(
            contest.rows(
                load,
                clusters.stream().map(each -> new ClusterContender(each, workload)).toList()));
      }
      return rows;
    } finally {
      clusters.forEach(Cluster::close);
    }
  }

  /// The servers and the client of one system. They start on first use.
  private static final class Cluster {
    private final Access access;
    private final Dcore dcore;
    private final KvSystem servers;
    private final String version;
    private @Nullable Child client;

    /// The index of the server that the client is connected to.
    private int connectedServer;

    Cluster(Access access, Dcore dcore) throws TestbedFailed {
      this.access = access;
      this.dcore = dcore;
      this.servers = new KvSystem(new KvPlace(dcore, access.servers()));
      this.version =
          servers.version()
              + (access == Access.CURATOR
                  ? ", Curator " + dcore.versionOf("curator-framework")
                  : "");
    }

    /// Connects the client to the leader. It restarts the client if the leader has changed, because
    /// calls through a follower are slower.
    void connect() throws TestbedFailed, InterruptedException {
      if (client != null && connectedServer == servers.leader()) {
        return;
      }
      closeClient();
      servers.start();
      connectedServer = servers.leader();
      List<String> arguments = new ArrayList<>(List.of(access.name()));
      arguments.addAll(access.leaderAddress(servers));
      String path =
          dcore.classPath() + (access == Access.CLIENT ? "" : ":" + dcore.peersClassPath());
      client =
          Child.start(
              "the client of " + access.title(),
              dcore.jvm(JVM_OPTIONS, path, LockLoadMain.class.getName(), arguments),
              dcore.scratch().resolve(access.name() + ".out"));
    }

    Child client() {
      return Objects.requireNonNull(client);
    }

    private void closeClient() {
      if (client != null) {
        client.close();
      }
    }

    void close() {
      closeClient();
      servers.close();
    }
  }

  /// One system under one load.
  private record ClusterContender(Cluster cluster, Workload load) implements Contender {
    @Override
    public String title() {
      return cluster.access.title();
    }

    @Override
    public String version() {
      return cluster.version;
    }

    @Override
    public List<Long> pids() {
      List<Long> pids = new ArrayList<>(cluster.servers.pids());
      pids.add(cluster.client().pid());
      return pids;
    }

    @Override
    public void resume() throws TestbedFailed, InterruptedException {
      cluster.connect();
    }

    @Override
    public KvMeasured run(Duration time) throws TestbedFailed, InterruptedException {
      String line = load.sessions + " " + load.threads + " " + time.toMillis();
      return KvMeasured.parse(cluster.client().ask(line, time.plus(TIMEOUT_MARGIN)));
    }
  }
}
