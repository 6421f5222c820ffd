package dev.dcore.bench.kv;

import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.ArrayList;
import java.util.List;

/// Our own server processes (agents), with their etcd-compatible API enabled.
final class EtcdApiServers implements KvServers {
  private final DcoreServers agents;
  private final EtcdEndpoints endpoints;
  private final boolean tls;

  EtcdApiServers(KvPlace place) throws TestbedFailed {
    this.agents = new DcoreServers(place);
    this.endpoints = new EtcdEndpoints(place, ThisHost.freePorts(KvSystem.NODES));
    this.tls = place.kind().usesTls();
  }

  @Override
  public String version() {
    return agents.version();
  }

  @Override
  public List<String> command(int node) {
    List<String> command = new ArrayList<>(agents.command(node));
    command.addAll(List.of("--etcd", String.valueOf(endpoints.port(node))));
    command.add(tls ? "--etcd-tls=mutual" : "--etcd-insecure");
    return command;
  }

  @Override
  public Role role(int node, Child server) throws TestbedFailed {
    return agents.role(node, server);
  }

  @Override
  public List<String> connectionDetails(List<Integer> nodes) {
    return endpoints.connectionDetails(nodes);
  }
}
