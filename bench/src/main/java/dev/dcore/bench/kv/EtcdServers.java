package dev.dcore.bench.kv;

import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Runs a benchmark cluster of Debian's `etcd-server` with its default settings.
final class EtcdServers implements KvServers {
  /// The number of entries between snapshots. This is the default of etcd 3.4. It is set
  /// explicitly, because it determines how much log a restart replays.
  private static final int SNAPSHOT_COUNT = 100_000;

  private static final String COMMAND = "etcd";

  private final KvPlace place;

  private final List<String> clientUrls;
  private final List<String> peerUrls;

  EtcdServers(KvPlace place) throws TestbedFailed {
    this.place = place;
    List<String> urls =
        ThisHost.freePorts(2 * KvSystem.NODES).stream()
            .map(port -> "http://" + KvPlace.HOST + ":" + port)
            .toList();
    this.clientUrls = urls.subList(0, KvSystem.NODES);
    this.peerUrls = urls.subList(KvSystem.NODES, urls.size());
  }

  /// @throws TestbedFailed when there is no etcd on this machine
  @Override
  public String version() throws TestbedFailed {
    if (Machine.find(COMMAND).isEmpty()) {
      throw new TestbedFailed("the command `etcd` is missing: install the package etcd-server");
    }
    String output = Child.run(REQUEST_TIMEOUT, List.of(COMMAND, "--version")).out();
    String version = output.lines().findFirst().orElse("").replace("etcd Version:", "etcd");
    String client = ", jetcd " + place.dcore().versionOf("jetcd-core");
    return version + ", --snapshot-count " + SNAPSHOT_COUNT + client;
  }

  @Override
  public List<String> command(int node) {
    String client = clientUrls.get(node);
    String peer = peerUrls.get(node);
    String cluster =
        IntStream.range(0, KvSystem.NODES)
            .mapToObj(each -> "n" + each + "=" + peerUrls.get(each))
            .collect(Collectors.joining(","));
    List<String> command = new ArrayList<>(List.of(COMMAND, "--name", "n" + node));
    command.addAll(List.of("--data-dir", place.data(node).toString()));
    command.addAll(List.of("--listen-client-urls", client, "--advertise-client-urls", client));
    command.addAll(List.of("--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer));
    command.addAll(List.of("--initial-cluster", cluster, "--initial-cluster-state", "new"));
    command.addAll(List.of("--snapshot-count", String.valueOf(SNAPSHOT_COUNT)));
    command.addAll(List.of("--logger", "zap", "--log-level", "error"));
    return command;
  }

  @Override
  public Role role(int node, Child server) throws TestbedFailed {
    String metrics = metrics(node);
    return metric(metrics, "etcd_server_has_leader") == 0
        ? Role.NONE
        : Role.of(metric(metrics, "etcd_server_is_leader") == 1);
  }

  @Override
  public long syncs(int node, Child server) throws TestbedFailed {
    String metrics = metrics(node);
    return (long)
        (metric(metrics, "etcd_disk_wal_fsync_duration_seconds_count")
            // Each commit of bbolt syncs twice.
            + 2 * metric(metrics, "etcd_disk_backend_commit_duration_seconds_count"));
  }

  /// Returns the URLs at which a client can connect to the given nodes.
  @Override
  public List<String> connectionDetails(List<Integer> nodes) {
    return nodes.stream().map(clientUrls::get).toList();
  }

  private String metrics(int node) throws TestbedFailed {
    return KvServers.httpGet("etcd n" + node, clientUrls.get(node) + "/metrics");
  }

  private static double metric(String metrics, String name) throws TestbedFailed {
    return metrics
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow(() -> new TestbedFailed("etcd has no metric " + name));
  }
}
