package dev.dcore.bench.kv;

import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs a cluster of Debian's `nats-server`, with JetStream enabled and default settings.
final class NatsServers implements KvServers {
  private static final String NAME = "nats-server";
  private static final Pattern LEADER = Pattern.compile("\"leader\":\\s*\"n(\\d)\"");

  private final KvPlace place;
  private final List<Integer> clientPorts;
  private final List<Integer> routePorts;
  private final List<Integer> monitorPorts;

  NatsServers(KvPlace place) throws TestbedFailed {
    this.place = place;
    List<Integer> ports = ThisHost.freePorts(3 * KvSystem.NODES);
    this.clientPorts = ports.subList(0, KvSystem.NODES);
    this.routePorts = ports.subList(KvSystem.NODES, 2 * KvSystem.NODES);
    this.monitorPorts = ports.subList(2 * KvSystem.NODES, ports.size());
  }

  @Override
  public String version() throws TestbedFailed {
    return KvServers.versionOf(NAME).replace(": v", " ")
        + ", a file-backed work queue with three replicas, jnats "
        + place.dcore().versionOf("jnats");
  }

  @Override
  public List<String> command(int node) throws TestbedFailed {
    List<String> routes = urls(routePorts);
    List<String> command = new ArrayList<>(List.of(KvServers.program(NAME), "--name", "n" + node));
    command.addAll(List.of("--addr", KvPlace.HOST, "--port", "" + clientPorts.get(node)));
    command.addAll(List.of("--http_port", "" + monitorPorts.get(node)));
    command.addAll(List.of("--jetstream", "--store_dir", place.data(node).toString()));
    command.addAll(List.of("--cluster_name", "bench", "--cluster", routes.get(node)));
    command.addAll(List.of("--routes", String.join(",", routes)));
    return command;
  }

  /// Returns the role in JetStream's meta group. Each stream has a separate leader.
  @Override
  public Role role(int node, Child server) throws TestbedFailed {
    String url = "http://" + KvPlace.HOST + ":" + monitorPorts.get(node) + "/jsz";
    Matcher leader = LEADER.matcher(KvServers.httpGet(NAME + " n" + node, url));
    return leader.find() ? Role.of(Integer.parseInt(leader.group(1)) == node) : Role.NONE;
  }

  /// Returns the URLs that a client should connect to. It ignores `nodes` and lists every server,
  /// because the NATS client finds the stream's leader by itself.
  @Override
  public List<String> connectionDetails(List<Integer> nodes) {
    return urls(clientPorts);
  }

  private static List<String> urls(List<Integer> ports) {
    return ports.stream().map(port -> "nats://" + KvPlace.HOST + ":" + port).toList();
  }
}
