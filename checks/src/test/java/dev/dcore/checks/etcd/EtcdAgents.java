package dev.dcore.checks.etcd;

import dev.dcore.checks.cluster.StoreAgents;
import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Three real agents that serve etcd's API on loopback, without TLS.
///
/// @param endpoints `HOST:PORT` of each agent, in the order of their names
record EtcdAgents(StoreAgents agents, List<String> endpoints) implements AutoCloseable {
  private static final int COUNT = 3;

  /// Starts the agents and waits until all are serving.
  static EtcdAgents start(Path directory) throws TestbedFailed, InterruptedException {
    Path root = Path.of("").toAbsolutePath().getParent();
    StoreAgents agents = new StoreAgents(root, directory, new ThisHost(), COUNT);
    List<Integer> ports = ThisHost.freePorts(COUNT);
    List<String> endpoints = ports.stream().map(port -> "127.0.0.1:" + port).toList();
    for (int i = 0; i < COUNT; i++) {
      agents.options(
          agents.names().get(i),
          List.of("--etcd", String.valueOf(ports.get(i)), "--etcd-insecure"));
    }
    EtcdAgents started = new EtcdAgents(agents, endpoints);
    started.start(agents.names());
    return started;
  }

  /// Kills the leader with SIGKILL, waits for a new leader, and restarts the killed agent. Returns
  /// when that agent is serving.
  void killLeader() throws TestbedFailed, InterruptedException {
    List<String> leader = List.of(agents.awaitLeader());
    agents.kill(leader);
    agents.awaitLeader();
    start(leader);
  }

  /// @param index the index of the agent's endpoint
  void freeze(int index) throws TestbedFailed {
    agents.signal(List.of(agents.names().get(index)), "STOP");
  }

  /// Resumes a frozen agent and waits until it is serving.
  void thaw(int index) throws TestbedFailed, InterruptedException {
    List<String> frozen = List.of(agents.names().get(index));
    agents.signal(frozen, "CONT");
    awaitServing(frozen);
  }

  private void start(List<String> names) throws TestbedFailed, InterruptedException {
    agents.start(names);
    awaitServing(names);
  }

  private void awaitServing(List<String> names) throws TestbedFailed, InterruptedException {
    for (String name : names) {
      Child.await(
          "a write through " + name,
          Agent.START_MAX,
          List.of(),
          () -> Optional.of(name).filter(agents::write));
    }
    agents.requireRunning();
  }

  @Override
  public void close() {
    agents.close();
  }
}
