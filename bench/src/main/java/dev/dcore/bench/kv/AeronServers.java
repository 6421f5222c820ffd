package dev.dcore.bench.kv;

import dev.dcore.bench.process.Scratch;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/// Runs an Aeron cluster of three `AeronServer` processes for the key-value benchmark.
final class AeronServers implements KvServers {
  /// Ports per member: ingress, consensus, log, catch-up and archive, in Aeron's order.
  private static final int PORTS = 5;

  /// The timeout of a request to a server. It includes the server's startup time.
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

  private final KvPlace place;
  private final List<String> endpoints;

  /// A directory on tmpfs for the media drivers' shared-memory buffers.
  private final Scratch memory;

  AeronServers(KvPlace place) throws TestbedFailed {
    this.place = place;
    this.endpoints =
        ThisHost.freePorts(PORTS * KvSystem.NODES).stream()
            .map(port -> KvPlace.HOST + ":" + port)
            .toList();
    this.memory = Scratch.inMemory();
  }

  @Override
  public String version() throws TestbedFailed {
    return "Aeron Cluster "
        + place.dcore().versionOf("aeron-all")
        + " with an in-memory map and sync level 1 for the log, catalog and cluster files";
  }

  @Override
  public List<String> command(int node) throws TestbedFailed {
    StringJoiner members = new StringJoiner("|");
    for (int each = 0; each < KvSystem.NODES; each++) {
      members.add(each + "," + String.join(",", endpointsOf(each)));
    }
    // Name the class in a string, because loading it needs Aeron, which is not on this class path.
    return place.jvmCommand(
        AeronServers.class.getPackageName() + ".AeronServer",
        List.of(
            place.data(node).toString(),
            memory.directory().resolve("n" + node).toString(),
            String.valueOf(node),
            members.toString(),
            endpointsOf(node).getLast()));
  }

  private List<String> endpointsOf(int node) {
    return endpoints.subList(node * PORTS, (node + 1) * PORTS);
  }

  @Override
  public Role role(int node, Child server) throws TestbedFailed, InterruptedException {
    return Role.of(server.ask("leader", REQUEST_TIMEOUT).equals("true"));
  }

  /// Tells the server to stop busy polling while another system is measured, or to resume it.
  @Override
  public void setIdle(Child server, boolean idle) throws TestbedFailed, InterruptedException {
    String _ = server.ask(idle ? "rest" : "work", REQUEST_TIMEOUT);
  }

  @Override
  public void cleanUp() {
    memory.close();
  }

  /// Returns a directory for the client's media driver, followed by the endpoints of all members.
  /// The client finds the leader by itself.
  @Override
  public List<String> connectionDetails(List<Integer> nodes) {
    List<String> connectionDetails = new ArrayList<>(List.of(memory.directory().toString()));
    for (int each = 0; each < KvSystem.NODES; each++) {
      connectionDetails.add(each + "=" + endpointsOf(each).getFirst());
    }
    return connectionDetails;
  }
}
