package dev.dcore.bench.kv;

import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The servers of a SOFAJRaft cluster. It is a library, so [JraftServer] supplies the main class.
final class JraftServers implements KvServers {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private final KvPlace place;
  private final List<String> servers;

  JraftServers(KvPlace place) throws TestbedFailed {
    this.place = place;
    this.servers =
        ThisHost.freePorts(KvSystem.NODES).stream().map(port -> KvPlace.HOST + ":" + port).toList();
  }

  @Override
  public String version() throws TestbedFailed {
    return "SOFAJRaft "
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
    return place.jvmCommand(JraftServers.class.getPackageName() + ".JraftServer", arguments);
  }

  @Override
  public Role role(int node, Child server) throws TestbedFailed, InterruptedException {
    return Role.of(server.ask("leader", REQUEST_TIMEOUT).equals("true"));
  }

  /// Returns the addresses that a client connects to. All servers are included regardless of
  /// `nodes`, because its client finds the leader by itself.
  @Override
  public List<String> connectionDetails(List<Integer> nodes) {
    return servers;
  }
}
