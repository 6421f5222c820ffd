package dev.dcore.bench.kv;

import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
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

  private final EtcdEndpoints endpoints;
  private final List<Integer> metricsPorts;
  private final List<String> peerUrls;

  EtcdServers(KvPlace place) throws TestbedFailed {
    this.place = place;
    int count = KvSystem.NODES;
    List<Integer> ports = ThisHost.freePorts(3 * count);
    this.endpoints = new EtcdEndpoints(place, ports.subList(0, count));
    this.peerUrls = ports.subList(count, 2 * count).stream().map(endpoints::url).toList();
    this.metricsPorts = ports.subList(2 * count, 3 * count);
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
    String client = endpoints.url(endpoints.port(node));
    String peer = peerUrls.get(node);
    String cluster =
        IntStream.range(0, KvSystem.NODES)
            .mapToObj(each -> "n" + each + "=" + peerUrls.get(each))
            .collect(Collectors.joining(","));
    List<String> command = new ArrayList<>(List.of(COMMAND, "--name", "n" + node));
    command.addAll(List.of("--data-dir", place.data(node).resolve("etcd").toString()));
    command.addAll(List.of("--listen-client-urls", client, "--advertise-client-urls", client));
    command.addAll(List.of("--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer));
    command.addAll(List.of("--initial-cluster", cluster, "--initial-cluster-state", "new"));
    command.addAll(List.of("--snapshot-count", String.valueOf(SNAPSHOT_COUNT)));
    command.addAll(List.of("--logger", "zap", "--log-level", "error"));
    command.addAll(List.of("--listen-metrics-urls", metricsUrl(node)));
    if (place.kind().usesTls()) {
      Path credentials = endpoints.credentials(node);
      for (String side : List.of("--", "--peer-")) {
        command.add(side + "cert-file=" + credentials.resolve("node.pem"));
        command.add(side + "key-file=" + credentials.resolve("node-key.pem"));
        command.add(side + "trusted-ca-file=" + credentials.resolve("authority.pem"));
        command.add(side + "client-cert-auth");
      }
    }
    return command;
  }

  private String metricsUrl(int node) {
    return "http://" + KvPlace.HOST + ":" + metricsPorts.get(node);
  }

  @Override
  public Role role(int node, Child server) throws TestbedFailed {
    String metrics = metrics(node);
    return metric(metrics, "etcd_server_has_leader") == 0
        ? Role.NONE
        : Role.of(metric(metrics, "etcd_server_is_leader") == 1);
  }

  @Override
  public List<String> connectionDetails(List<Integer> nodes) {
    return endpoints.connectionDetails(nodes);
  }

  private String metrics(int node) throws TestbedFailed {
    return KvServers.httpGet("etcd n" + node, metricsUrl(node) + "/metrics");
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
