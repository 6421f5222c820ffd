package dev.dcore.bench.kv;

import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A Hazelcast cluster of three processes, each of which runs `HazelcastServer`.
final class HazelcastServers implements KvServers {
  /// The timeout of a request to a server. It is long, because a server answers only after all
  /// three have joined and elected a leader.
  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);

  private final KvPlace place;
  private final List<String> servers;

  HazelcastServers(KvPlace place) throws TestbedFailed {
    this.place = place;
    this.servers =
        ThisHost.freePorts(KvSystem.NODES).stream().map(port -> KvPlace.HOST + ":" + port).toList();
  }

  @Override
  public String version() throws TestbedFailed {
    return "Hazelcast "
        + place.dcore().versionOf("hazelcast")
        + ", a CP subsystem that keeps nothing on disk, without metrics";
  }

  @Override
  public List<String> command(int node) throws TestbedFailed {
    List<String> arguments = new ArrayList<>(List.of(String.valueOf(node)));
    arguments.addAll(servers);
    // Name the class in a string, because loading it needs Hazelcast, which is not on this class
    // path.
    return place.jvmCommand(
        HazelcastServers.class.getPackageName() + ".HazelcastServer", arguments);
  }

  @Override
  public Role role(int node, Child server) throws TestbedFailed, InterruptedException {
    return Role.of(server.ask("leader", REQUEST_TIMEOUT).equals("true"));
  }

  /// Returns the address of the first given node, followed by the addresses of all servers. A
  /// remote client uses the first address, and a lite member uses the rest.
  @Override
  public List<String> connectionDetails(List<Integer> nodes) {
    List<String> connectionDetails = new ArrayList<>(List.of(servers.get(nodes.getFirst())));
    connectionDetails.addAll(servers);
    return connectionDetails;
  }
}
