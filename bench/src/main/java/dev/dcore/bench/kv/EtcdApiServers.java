package dev.dcore.bench.kv;

import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.ArrayList;
import java.util.List;

/// Our own server processes (agents), with their etcd-compatible API enabled. Like [EtcdServers],
/// they serve that API without TLS.
final class EtcdApiServers implements KvServers {
  private final DcoreServers agents;
  private final List<Integer> ports;

  EtcdApiServers(KvPlace place) throws TestbedFailed {
    this.agents = new DcoreServers(place);
    this.ports = ThisHost.freePorts(KvSystem.NODES);
  }

  @Override
  public String version() {
    return agents.version();
  }

  @Override
  public List<String> command(int node) {
    List<String> command = new ArrayList<>(agents.command(node));
    command.addAll(List.of("--etcd", String.valueOf(ports.get(node)), "--etcd-insecure"));
    return command;
  }

  @Override
  public Role role(int node, Child server) throws TestbedFailed {
    return agents.role(node, server);
  }

  /// Returns the URLs at which a client connects to the given servers.
  @Override
  public List<String> connectionDetails(List<Integer> nodes) {
    return nodes.stream().map(node -> "http://" + KvPlace.HOST + ":" + ports.get(node)).toList();
  }
}
