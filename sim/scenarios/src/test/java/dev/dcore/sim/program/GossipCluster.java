package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.runtime.SimProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;

/// Simulated agents under gossip. Unlike a `LocalCluster`, it has no voters and takes new members.
final class GossipCluster {

  /// More than the preallocated space of a log takes.
  private static final int WRITES_MAX = 1_000;

  /// A generated token would change at each restart.
  private static final String TOKEN = "the-token-of-all-simulated-agents";

  /// The permanent members, which serve the clients.
  final List<String> agents;

  final boolean sharedKeys;

  private final Path root = Files.createTempDirectory("cluster");
  private final Map<String, Node> nodes = new ConcurrentSkipListMap<>();

  GossipCluster(int size, boolean sharedKeys) throws IOException {
    this.agents = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
    this.sharedKeys = sharedKeys;
    for (String name : agents) {
      Files.writeString(Files.createDirectories(root.resolve(name)).resolve("token"), TOKEN);
    }
  }

  /// Returns the latest run of a member.
  Node node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  /// Starts a member on the data that it has, and lets the simulator's faults restart it.
  void start(String name) throws Exception {
    Node node = launch(name).awaitUp(Duration.ofMinutes(1));
    MemberNode.of(node).platform().onReboot(() -> launch(name));
  }

  private Node launch(String name) throws Exception {
    var builder =
        Node.builder()
            .name(name)
            .dataDirectory(root.resolve(name))
            .coordinator(Coordinators.gossip())
            .sharedKeys(sharedKeys)
            .crdtReplicas(agents.size())
            .seeds(
                agents.stream()
                    .filter(other -> !other.equals(name) && nodes.containsKey(other))
                    .map(other -> node(other).address().toString())
                    .toArray(String[]::new));
    Node node = (agents.contains(name) ? builder.admin(adminAddress(name)) : builder).start();
    nodes.put(name, node);
    return node;
  }

  /// Returns a client that knows all agents, and begins with this one.
  DcoreClient connect(String first) throws IOException {
    List<DcoreClient.Agent> known = new ArrayList<>();
    for (String name : agents) {
      known.add(new DcoreClient.Agent(adminAddress(name), TOKEN));
    }
    Collections.rotate(known, -agents.indexOf(first));
    return DcoreClient.connect(known.toArray(DcoreClient.Agent[]::new));
  }

  void crash(String name) {
    MemberNode.of(node(name)).platform().crash();
    node(name).halt();
  }

  /// Partitions a member from the others. Clients still reach it.
  void cutOff(String name) {
    BitSet side = new BitSet();
    side.set(process(name).index());
    World.current().simulation().network().split(side);
  }

  void reconnect() {
    World.current().simulation().network().healAll();
  }

  /// Returns once a write has failed.
  void fillDisk(String name) {
    process(name).disk().capacity(0);
    var filler = node(name).crdts().map("filler", String.class);
    assertThrows(
        DcoreException.class,
        () -> {
          for (int i = 0; i < WRITES_MAX; i++) {
            filler.put("filler", "x".repeat(30_000));
          }
        });
  }

  void freeDisk(String name) {
    process(name).disk().capacity(Long.MAX_VALUE);
  }

  private String adminAddress(String name) {
    return "127.0.0.1:" + (21_101 + agents.indexOf(name));
  }

  static SimProcess process(String name) {
    return World.current().simulation().processes().stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
