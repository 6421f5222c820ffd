package dev.dcore.bench.kv;

import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Runs the three servers of a store or queue on this host, with their default settings. Not
/// thread-safe.
public final class KvSystem implements AutoCloseable {
  static final int NODES = 3;

  /// How long to wait for a leader. This is several times the election timeout of most systems.
  private static final Duration ELECTION_MAX = Duration.ofSeconds(20);

  private final KvPlace place;
  private final KvServers servers;

  private final List<Integer> allNodes;
  private final Map<Integer, Child> running = new TreeMap<>();

  public KvSystem(KvPlace place) throws TestbedFailed {
    this.place = place;
    this.servers = place.kind().servers(place);
    this.allNodes = IntStream.range(0, NODES).boxed().toList();
  }

  KvPlace place() {
    return place;
  }

  /// The versions and relevant settings of the servers and their client.
  public String version() throws TestbedFailed {
    return servers.version();
  }

  /// Starts the servers that are not running, with their existing data. Returns when all answer and
  /// there is a leader.
  public void start() throws TestbedFailed, InterruptedException {
    for (int node : allNodes) {
      if (!running.containsKey(node)) {
        String name = place.kind().word() + " n" + node;
        Path log = place.home().resolve("n" + node + ".out");
        running.put(node, Child.start(name, servers.command(node), log));
      }
    }
    Child.await(
        "a leader of " + place.kind().word(),
        Agent.START_MAX,
        running.values(),
        () -> {
          List<KvServers.Role> roles = new ArrayList<>();
          for (int node : allNodes) {
            roles.add(role(node));
          }
          boolean allReady = !roles.contains(KvServers.Role.NONE);
          return allReady && roles.stream().filter(KvServers.Role.LEADER::equals).count() == 1
              ? Optional.of(roles)
              : Optional.empty();
        });
  }

  private KvServers.Role role(int node) throws TestbedFailed, InterruptedException {
    return servers.role(node, running(node));
  }

  private Child running(int node) {
    Child server = running.get(node);
    if (server == null) {
      throw new IllegalStateException(place.kind().word() + " n" + node + " is not running");
    }
    return server;
  }

  /// Returns the data directory of one of our agents. Index 0 is `n1`.
  public Path home(int node) {
    return place.home().resolve("n" + (node + 1));
  }

  /// Returns the leader's index, waiting if an election is in progress. Elections can happen at any
  /// time, because the load on another system may starve these servers of CPU.
  public int leader() throws TestbedFailed, InterruptedException {
    return Child.await(
        "a leader of " + place.kind().word(),
        ELECTION_MAX,
        running.values(),
        () -> {
          for (int node : running.keySet()) {
            if (role(node) == KvServers.Role.LEADER) {
              return Optional.of(node);
            }
          }
          return Optional.empty();
        });
  }

  /// Tells busy-polling servers to yield the CPU while another system is measured, or to resume if
  /// `idle` is false. See [KvServers#setIdle].
  void setIdle(boolean idle) throws TestbedFailed, InterruptedException {
    for (Child server : running.values()) {
      servers.setIdle(server, idle);
    }
  }

  /// Sends SIGKILL to a server, and waits for it to exit.
  void kill(int node) {
    running(node).close();
    running.remove(node);
  }

  /// The process ids of the running servers.
  public List<Long> pids() {
    return running.values().stream().map(Child::pid).toList();
  }

  /// Starts a load process that is connected to the leader.
  ///
  /// @param kind either this system's own kind, or one of our remote clients. A remote client is
  ///   given the leader's data directory, from which it reads the leader's address
  KvLoader loader(KvKind kind) throws TestbedFailed, InterruptedException {
    return loader(
        kind,
        kind == place.kind() ? leaderConnectionDetails() : List.of(home(leader()).toString()));
  }

  /// Starts a load process that knows all servers, and finds a new leader by itself.
  KvLoader failoverLoader() throws TestbedFailed {
    return loader(place.kind(), connectionDetails());
  }

  /// The connection details of all servers.
  public List<String> connectionDetails() throws TestbedFailed {
    return servers.connectionDetails(allNodes);
  }

  /// The connection details of the leader.
  public List<String> leaderConnectionDetails() throws TestbedFailed, InterruptedException {
    return servers.connectionDetails(List.of(leader()));
  }

  private KvLoader loader(KvKind kind, List<String> connectionDetails) throws TestbedFailed {
    return new KvLoader(
        Child.start(
            "the load generator for " + kind.title(),
            place.loader(kind, connectionDetails),
            place.home().resolve("load-" + kind.word() + ".out")));
  }

  /// Kills all servers, but keeps their data.
  @Override
  public void close() {
    running.values().forEach(Child::close);
    running.clear();
    servers.cleanUp();
  }
}
