package dev.dcore.sim.program;

import dev.dcore.io.internal.backup.RestoreOptions;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.store.OfflineRestore;
import dev.dcore.sim.machines.World;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Three simulated voters with certificates and the admin API. Each restarts after a crash. A
/// larger cluster also has learners and members without a replica.
final class SecuredAgents {
  /// The voters.
  static final List<String> NAMES = List.of("n1", "n2", "n3");

  static final Duration TIMEOUT = Duration.ofSeconds(4);
  static final Duration CUT = Duration.ofSeconds(3);

  /// The other members of a larger cluster have no replica.
  private static final List<String> LEARNERS = List.of("n5", "n10", "n15", "n20");

  /// All agents, voters first.
  final List<String> names;

  private final Path root = Files.createTempDirectory("cluster");
  private final Path authority = root.resolve("authority");

  /// In the order of their start. A new agent comes last, or it would found a cluster of its own.
  private final Map<String, NodeId> ids = new LinkedHashMap<>();

  /// The voters that each learner began with. It is never restored, so it keeps that option.
  private final Map<NodeId, String[]> firstVoters = new TreeMap<>();

  private final Map<String, Node> nodes = new TreeMap<>();
  private int backups;

  SecuredAgents() throws IOException {
    this(NAMES.size());
  }

  SecuredAgents(int members) throws IOException {
    names = IntStream.rangeClosed(1, members).mapToObj(i -> "n" + i).toList();
    Credentials.makeAuthority(authority, "dcore");
    for (String agent : names) {
      install(agent);
    }
  }

  /// Gives a stopped agent an empty directory and a new identity.
  void install(String agent) throws IOException {
    Path home = home(agent);
    if (ids.remove(agent) != null) {
      try (Stream<Path> files = Files.list(home)) {
        for (Path each : files.toList()) {
          PrivateFiles.deleteTree(each);
        }
      }
    }
    ids.put(agent, issue(authority, agent, home));
  }

  /// Creates a CA in `root`, and certifies each agent in the subdirectory with its name.
  ///
  /// @return the CA's directory
  static Path certify(Path root, String... agents) throws IOException {
    Path authority = root.resolve("authority");
    Credentials.makeAuthority(authority, "dcore");
    for (String agent : agents) {
      issue(authority, agent, root.resolve(agent));
    }
    return authority;
  }

  private static NodeId issue(Path authority, String agent, Path home) throws IOException {
    NodeId id = Node.identity(home);
    Path own = home.resolve(Credentials.DIRECTORY);
    Credentials.issue(authority, new Peer("dcore", agent, id), List.of(), own);
    return id;
  }

  void start() throws Exception {
    for (String agent : ids.keySet()) {
      var _ = launch(agent);
    }
  }

  private Node launch(String agent) throws NodeFailed, InterruptedException {
    NodeBuilder builder = Node.builder();
    String[] voters = voters().stream().map(NodeId::toString).toArray(String[]::new);
    if (NAMES.contains(agent)) {
      builder.voters(voters);
    } else if (LEARNERS.contains(agent)) {
      builder.voters(firstVoters.computeIfAbsent(ids.get(agent), _ -> voters));
    } else {
      builder.withoutReplica();
    }
    Node node =
        builder
            .name(agent)
            .dataDirectory(home(agent))
            .seeds(nodes.values().stream().map(it -> "" + it.address()).toArray(String[]::new))
            .admin()
            .start();
    nodes.put(agent, node);
    MemberNode.of(node).platform().onReboot(() -> launch(agent));
    return node;
  }

  private List<NodeId> voters() {
    return ids.keySet().stream().filter(NAMES::contains).map(ids::get).toList();
  }

  void stop() {
    nodes.values().forEach(Node::close);
    nodes.clear();
  }

  /// Kills all agents at once, so that none passes on what only it knows.
  void kill() {
    names.forEach(agent -> node(agent).platform().crash());
    nodes.clear();
  }

  Path backUp(String agent) throws IOException {
    Path file = root.resolve("backup-" + ++backups);
    try (OutputStream out = Files.newOutputStream(file)) {
      owner(agent).within(Duration.ofMinutes(1)).copy("/v1/store/backup?format=2", out);
    }
    return file;
  }

  /// Restores the directories of the stopped agents.
  ///
  /// @param separately with one command on each machine, which sees no other directory
  void restore(Path backup, boolean separately) throws IOException, InterruptedException {
    List<Path> homes = NAMES.stream().map(this::home).toList();
    if (separately) {
      for (Path home : homes) {
        OfflineRestore.run(
            backup, List.of(home), List.of(), new RestoreOptions("", 0, NAMES, false));
      }
    } else {
      Group.restore(backup, homes, voters());
    }
  }

  /// The agent's latest incarnation, which a fault may have ended.
  MemberNode node(String agent) {
    return MemberNode.of(Objects.requireNonNull(nodes.get(agent)));
  }

  AdminClient owner(String agent) throws IOException {
    AgentFacts facts =
        AgentFacts.read(home(agent)).orElseThrow(() -> new IOException("it is down"));
    return AdminClient.of(facts, home(agent)).within(TIMEOUT);
  }

  AdminClient http(String agent, String token) throws IOException {
    AdminClient owner = owner(agent);
    return new AdminClient(agent, owner.address(), token, owner.trust()).within(TIMEOUT);
  }

  /// A Java client that uses only this agent.
  DcoreClient client(String agent, String token) throws IOException {
    return DcoreClient.of(() -> List.of(http(agent, token))).within(TIMEOUT);
  }

  /// Keeps the news of a change from one agent for [#CUT]. If the third one leads, both still reach
  /// the store, which drawn faults seldom arrange.
  static void cutLink(String from, String to) {
    if (!from.equals(to)) {
      var simulation = World.current().simulation();
      int one = indexOf(from);
      int other = indexOf(to);
      simulation.network().cut(one, other);
      simulation.queue().in(CUT.toNanos(), () -> simulation.network().heal(one, other));
    }
  }

  private static int indexOf(String agent) {
    return World.current().simulation().processes().stream()
        .filter(each -> each.name().equals(agent))
        .findFirst()
        .orElseThrow()
        .index();
  }

  private Path home(String agent) {
    return root.resolve(agent);
  }
}
