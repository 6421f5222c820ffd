package dev.dcore.bench.coordination;

import dev.dcore.bench.figures.Contender;
import dev.dcore.bench.figures.Contest;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.kv.KvMeasured;
import dev.dcore.bench.kv.KvPlace;
import dev.dcore.bench.kv.KvSystem;
import dev.dcore.bench.process.Dcore;
import dev.dcore.bench.process.Release;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Runs the lock benchmark whose results are published in the documentation. Each run starts fresh
/// processes: for each system, three servers and a remote client that is connected to their leader.
final class PublishedLocks {
  private static final Duration WARM_UP_MAX = Duration.ofMinutes(2);

  /// One load under which the systems are compared.
  ///
  /// @param warmCycles the minimum number of acquisitions during warm-up
  private record Workload(String name, Load load, int warmCycles) {}

  /// The loads, in order. Later loads need less warm-up, because they share most code with the
  /// first.
  private static final List<Workload> WORKLOADS =
      List.of(
          new Workload("locks, 16 threads", Load.LOCKS, 20_000),
          new Workload("locks, 1 thread", Load.ONE_LOCK, 10_000),
          new Workload("one lock, 2 clients", Load.RIVALS, 5_000));

  private PublishedLocks() {}

  static List<Row> besideCurator(Dcore dcore, Extent extent, Consumer<String> progress)
      throws TestbedFailed, InterruptedException {
    return rows(
        List.of(
            new Cluster("ours", Access.CLIENT, dcore),
            new Cluster("Curator", Access.CURATOR, dcore)),
        extent,
        progress);
  }

  static List<Row> besideReleases(Dcore dcore, Extent extent, Consumer<String> progress)
      throws TestbedFailed, InterruptedException {
    List<Cluster> clusters = new ArrayList<>(List.of(new Cluster("ours", Access.CLIENT, dcore)));
    for (Release release : Release.values()) {
      clusters.add(new Cluster(release.title(), Access.CLIENT, dcore.released(release)));
    }
    return rows(clusters, extent, progress);
  }

  private static List<Row> rows(List<Cluster> clusters, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    List<Row> rows = new ArrayList<>();
    try {
      Contest contest = new Contest(extent, progress);
      for (Workload workload : WORKLOADS) {
        var load = new Contest.Load(workload.name, "locks/s", workload.warmCycles, WARM_UP_MAX);
        rows.addAll(
            contest.rows(
                load,
                clusters.stream().map(each -> new ClusterContender(each, workload.load)).toList()));
      }
      return rows;
    } finally {
      clusters.forEach(Cluster::close);
    }
  }

  /// The servers and the client of one system. They start on first use.
  private static final class Cluster {
    private static final int NONE = -1;

    private final String title;
    private final Dcore dcore;
    private final KvSystem servers;
    private final Program client;

    /// The index of the server that the client is connected to, or [#NONE] before it connects.
    private int connectedServer = NONE;

    Cluster(String title, Access access, Dcore dcore) throws TestbedFailed {
      this.title = title;
      this.dcore = dcore;
      this.servers = new KvSystem(new KvPlace(dcore, access.servers()));
      this.client = new Program(access);
    }

    /// Connects the client to the leader. It restarts the client if the leader has changed, because
    /// calls through a follower are slower.
    void connect() throws TestbedFailed, InterruptedException {
      if (connectedServer == NONE || connectedServer != servers.leader()) {
        client.close();
        client.start(dcore, servers);
        connectedServer = servers.leader();
      }
    }

    void close() {
      client.close();
      servers.close();
    }
  }

  /// One system under one load.
  private record ClusterContender(Cluster cluster, Load load) implements Contender {
    @Override
    public String title() {
      return cluster.title;
    }

    @Override
    public String version() {
      return cluster.client.version();
    }

    @Override
    public List<Long> pids() throws TestbedFailed {
      List<Long> pids = new ArrayList<>(cluster.servers.pids());
      pids.add(cluster.client.pid());
      return pids;
    }

    @Override
    public void resume() throws TestbedFailed, InterruptedException {
      cluster.connect();
    }

    @Override
    public KvMeasured run(Duration time) throws TestbedFailed, InterruptedException {
      return cluster.client.run(load, time, true);
    }
  }
}
