package dev.dcore.bench.kv;

import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// ZooKeeper servers with the settings of its sample configuration.
final class ZooKeeperServers implements KvServers {
  private static final int TIMEOUT_MILLIS = 5_000;

  private final KvPlace place;

  /// Three ports per server. The client ports come first, then the peer ports, then the election
  /// ports.
  private final List<Integer> ports = ThisHost.freePorts(3 * KvSystem.NODES);

  ZooKeeperServers(KvPlace place) throws TestbedFailed {
    this.place = place;
  }

  @Override
  public String version() throws TestbedFailed {
    return "ZooKeeper "
        + place.dcore().versionOf("zookeeper")
        + ", forceSync yes, snapCount 100000";
  }

  @Override
  public List<String> command(int node) throws TestbedFailed {
    Path data = place.data(node);
    Path configuration = data.resolve("zoo.cfg");
    try {
      Files.createDirectories(data);
      Files.writeString(data.resolve("myid"), String.valueOf(node + 1));
      Files.writeString(configuration, configuration(node, data));
    } catch (IOException e) {
      throw new TestbedFailed(data + " cannot be written: " + e.getMessage(), e);
    }
    return place.jvmCommand(
        "org.apache.zookeeper.server.quorum.QuorumPeerMain", List.of(configuration.toString()));
  }

  private String configuration(int node, Path data) {
    StringBuilder text =
        new StringBuilder(
            """
            tickTime=2000
            initLimit=10
            syncLimit=5
            forceSync=yes
            admin.enableServer=false
            4lw.commands.whitelist=mntr
            """);
    text.append("dataDir=").append(data).append('\n');
    text.append("clientPortAddress=").append(KvPlace.HOST).append('\n');
    text.append("clientPort=").append(ports.get(node)).append('\n');
    for (int each = 0; each < KvSystem.NODES; each++) {
      int peers = ports.get(KvSystem.NODES + each);
      int elections = ports.get(2 * KvSystem.NODES + each);
      text.append("server.%d=%s:%d:%d%n".formatted(each + 1, KvPlace.HOST, peers, elections));
    }
    return text.toString();
  }

  @Override
  public Role role(int node, Child server) throws TestbedFailed {
    return switch (value(node, "zk_server_state")) {
      case "leader" -> Role.LEADER;
      case "follower" -> Role.FOLLOWER;
      default -> Role.NONE;
    };
  }

  /// Returns the addresses at which clients connect to the given servers.
  @Override
  public List<String> connectionDetails(List<Integer> nodes) {
    return nodes.stream().map(node -> KvPlace.HOST + ":" + ports.get(node)).toList();
  }

  /// Returns one value from the server's reply to `mntr`.
  private String value(int node, String name) throws TestbedFailed {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(node)), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write("mntr".getBytes(StandardCharsets.US_ASCII));
      String reply = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      return reply
          .lines()
          .filter(line -> line.startsWith(name + "\t"))
          .map(line -> line.substring(name.length() + 1))
          .findFirst()
          .orElseThrow(() -> new TestbedFailed("ZooKeeper did not report " + name));
    } catch (IOException e) {
      throw new TestbedFailed("ZooKeeper n" + node + " does not answer: " + e, e);
    }
  }
}
