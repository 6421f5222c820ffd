package dev.dcore.adapters.zookeeper;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.adapters.coordinators.Links;
import dev.dcore.adapters.coordinators.ServerProcess;
import dev.dcore.kernel.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A ZooKeeper server run from the installed system package.
final class ZooKeeperProcess extends ServerProcess {
  private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");
  private static final String MEMBER = "server.%d=127.0.0.1:%d:%d";
  private static final String NETTY =
      "/usr/share/java/netty-codec.jar:/usr/share/java/netty-resolver.jar";

  final ZooKeeperServer server;

  private ZooKeeperProcess(ZooKeeperServer server) {
    super(command(server), server.directory().resolve("server.log"));
    this.server = server;
  }

  private static List<String> command(ZooKeeperServer server) {
    List<String> command = new ArrayList<>(server.command(JAVA.toString()));
    // The package's class path omits the Netty jars that TLS needs.
    command.replaceAll(each -> each.endsWith(".jar") ? each + ":" + NETTY : each);
    // The server does not run long enough for C2 to pay off.
    command.add(1, "-XX:TieredStopAtLevel=1");
    return command;
  }

  /// Starts a server and waits until it is ready.
  static ZooKeeperProcess start(Path directory, String configuration) throws Exception {
    ZooKeeperProcess started = start(Ports.free(), directory, configuration);
    started.awaitReady();
    return started;
  }

  private static ZooKeeperProcess start(int port, Path directory, String configuration)
      throws IOException {
    ZooKeeperProcess started = new ZooKeeperProcess(new ZooKeeperServer(port, directory));
    started.server.configure(configuration);
    started.start();
    return started;
  }

  /// Starts an ensemble whose servers communicate through `links`, and waits until it is ready.
  static List<ZooKeeperProcess> ensemble(Path directory, int servers, Links links)
      throws Exception {
    List<Integer> quorum = Ports.free(servers);
    List<Integer> election = Ports.free(servers);
    List<Integer> fronts = new ArrayList<>();
    for (int i = 0; i < servers; i++) {
      fronts.add(links.toServer(i, election.get(i)));
    }
    List<ZooKeeperProcess> all = new ArrayList<>();
    for (int i = 0; i < servers; i++) {
      Path own = Files.createDirectories(directory.resolve("server" + (i + 1)));
      Files.writeString(own.resolve("myid"), String.valueOf(i + 1));
      List<String> members = new ArrayList<>();
      for (int to = 0; to < servers; to++) {
        members.add(
            to == i
                ? MEMBER.formatted(i + 1, quorum.get(i), election.get(i))
                : MEMBER.formatted(to + 1, links.between(i, to, quorum.get(to)), fronts.get(to)));
      }
      all.add(start(Ports.free(), own, String.join("\n", members)));
    }
    for (ZooKeeperProcess each : all) {
      each.awaitReady();
    }
    return all;
  }

  void awaitReady() throws IOException, InterruptedException {
    boolean ready = server.awaitReady(PATIENCE);
    if (!ready) {
      kill();
    }
    assertTrue(ready, "the server does not serve:\n" + lastWords());
  }
}
