package dev.dcore.bench.kv;

import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The servers of a Ratis or SOFAJRaft cluster. Both systems are libraries, so this benchmark
/// supplies the main classes that run them.
final class PeerServers implements KvServers {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private final KvPlace place;
  private final boolean ratis;
  private final List<String> servers;
  private final FileSyncs syncs = new FileSyncs();

  PeerServers(KvPlace place) throws TestbedFailed {
    this.place = place;
    this.ratis = place.kind() == KvKind.RATIS;
    this.servers =
        ThisHost.freePorts(KvSystem.NODES).stream().map(port -> KvPlace.HOST + ":" + port).toList();
  }

  @Override
  public String version() throws TestbedFailed {
    return ratis
        ? "Ratis " + place.dcore().versionOf("ratis-server") + " with gRPC and an in-memory map"
        : "SOFAJRaft "
            + place.dcore().versionOf("jraft-core")
            + " with sync=true and an in-memory map";
  }

  @Override
  public List<String> command(int node) throws TestbedFailed {
    List<String> arguments = new ArrayList<>();
    arguments.add(place.data(node).toString());
    arguments.add(String.valueOf(node));
    arguments.addAll(servers);
    // Name the class in a string, because loading it needs a library that is not on this class
    // path.
    String main = ratis ? "RatisServer" : "JraftServer";
    return place.jvmCommand(PeerServers.class.getPackageName() + "." + main, arguments);
  }

  @Override
  public Role role(int node, Child server) throws TestbedFailed, InterruptedException {
    return Role.of(server.ask("leader", REQUEST_TIMEOUT).equals("true"));
  }

  @Override
  public long syncs(int node, Child server) throws TestbedFailed, InterruptedException {
    return ratis
        ? syncs.count(server.pid(), place.dcore().java(), place.home())
        : Long.parseLong(server.ask("syncs", REQUEST_TIMEOUT));
  }

  /// Returns the addresses that a client connects to. All servers are included regardless of
  /// `nodes`, because the Ratis and SOFAJRaft clients find the leader by themselves.
  @Override
  public List<String> connectionDetails(List<Integer> nodes) {
    return servers;
  }
}
