package dev.dcore.bench.kv;

import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.util.List;

/// Runs Debian's `beanstalkd` as a single process that syncs its log after each record.
final class BeanstalkServer implements KvServers {
  private static final String NAME = "beanstalkd";

  private final KvPlace place;
  private final int port;

  BeanstalkServer(KvPlace place) throws TestbedFailed {
    this.place = place;
    this.port = ThisHost.freePorts(1).getFirst();
  }

  @Override
  public int count() {
    return 1; // The number of server processes.
  }

  @Override
  public String version() throws TestbedFailed {
    return KvServers.versionOf(NAME) + " with -b DIR -f 0, one process";
  }

  @Override
  public List<String> command(int node) throws TestbedFailed {
    try {
      String log = Files.createDirectories(place.data(node)).toString();
      return List.of(
          KvServers.program(NAME), "-l", KvPlace.HOST, "-p", "" + port, "-b", log, "-f", "0");
    } catch (IOException e) {
      throw new TestbedFailed(place.data(node) + " cannot be created: " + e, e);
    }
  }

  /// The single server counts as the leader as soon as it accepts connections.
  @Override
  public Role role(int node, Child server) {
    try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return Role.LEADER;
    } catch (IOException _) {
      return Role.NONE;
    }
  }

  /// Returns what a client needs in order to connect, which is only the port.
  @Override
  public List<String> connectionDetails(List<Integer> nodes) {
    return List.of(String.valueOf(port));
  }
}
