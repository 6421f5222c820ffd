package dev.dcore.sim.pairs;

import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Dcore;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.ResourceRequest;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.client.ClientFailed;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.diagnostics.AgentLog;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// The simulated cluster of one run: three agents with certificates. Conditions strike `n1`, which
/// leads and serves the callers at first. `n3` is the witness.
final class Site {
  /// Begins every name that the rows use, so that one right and one quota cover them all.
  static final String PREFIX = "team-";

  /// The name of the state machine, the application, the resource type and the request handler.
  static final String SHARED = PREFIX + "shared";

  private static final String WITHOUT_REPLICA = "no-replica";

  static final Duration TIMEOUT = Duration.ofSeconds(15);
  static final List<String> AGENTS = List.of("n1", "n2", "n3");

  /// The messages that the members' handlers have received.
  final List<String> handled = new CopyOnWriteArrayList<>();

  private final Path root = Files.createTempDirectory("cluster");
  private final Map<String, Node> nodes = new TreeMap<>();
  private final List<NodeId> voters = new ArrayList<>();
  private final boolean gossips;

  /// @param withoutReplica whether all callers use a fourth member, which has no replica
  Site(boolean gossips, boolean withoutReplica) throws Exception {
    this.gossips = gossips;
    Credentials.makeAuthority(root.resolve("authority"), "dcore");
    for (String name : AGENTS) {
      voters.add(install(name));
    }
    startAgents();
    if (!gossips) {
      witness().keyValues().put("first", "write");
      Dcore.await(witness().group().orElseThrow().transferLeadership(voters.getFirst()));
    }
    if (withoutReplica) {
      NodeId _ = install(WITHOUT_REPLICA);
      start(WITHOUT_REPLICA);
    }
    Thread.sleep(Duration.ofSeconds(3));
  }

  Node node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  /// Waits while the agents are down.
  Node witness() throws InterruptedException {
    while (node("n3").whenDown().isDone()) {
      Thread.sleep(Duration.ofSeconds(1));
    }
    return node("n3");
  }

  AdminClient owner(String name) throws IOException {
    Path home = root.resolve(name);
    return AdminClient.of(
        AgentFacts.read(home)
            .orElseThrow(
                () -> new ClientFailed(ErrorCode.UNAVAILABLE, name + " does not run", null)),
        home);
  }

  /// Returns a member as a caller, and starts it first unless it is an agent.
  Caller member(String wanted) throws Exception {
    String name = nodes.containsKey(WITHOUT_REPLICA) ? WITHOUT_REPLICA : wanted;
    if (!nodes.containsKey(name)) {
      NodeId _ = install(name);
      start(name);
      Thread.sleep(Duration.ofSeconds(3));
    }
    return new Caller("member", node(name), () -> owner(name));
  }

  Caller teamClient() throws Exception {
    return client("team", "write", PREFIX);
  }

  Caller adminClient() throws Exception {
    return client("client", "role", "administer");
  }

  private Caller client(String holder, String parameter, String right) throws Exception {
    String token = owner("n1").post("/v1/access", "name", holder, parameter, right).exact("token");
    List<AdminClient> agents = new ArrayList<>();
    for (String name : nodes.containsKey(WITHOUT_REPLICA) ? List.of(WITHOUT_REPLICA) : AGENTS) {
      agents.add(new AdminClient(name, owner(name).address(), token, owner(name).trust()));
    }
    return new Caller(
        holder,
        DcoreClient.of(() -> agents),
        () -> agents.get(node("n1").whenDown().isDone() ? 1 % agents.size() : 0));
  }

  void backUp() throws Exception {
    try (OutputStream out = Files.newOutputStream(root.resolve("backup"))) {
      long _ = witness().group().orElseThrow().backup(out);
    }
  }

  void restore() throws Exception {
    Group.restore(root.resolve("backup"), AGENTS.stream().map(root::resolve).toList(), voters);
  }

  void startAgents() throws Exception {
    for (String name : AGENTS) {
      start(name);
    }
  }

  private NodeId install(String name) throws Exception {
    NodeId id = Node.identity(root.resolve(name));
    Files.writeString(
        root.resolve(name).resolve(AgentLog.FILE), Instant.now() + " WARN " + SHARED + "\n");
    Path own = root.resolve(name).resolve(Credentials.DIRECTORY);
    Credentials.issue(root.resolve("authority"), new Peer("dcore", name, id), List.of(), own);
    return id;
  }

  private void start(String name) throws Exception {
    NodeBuilder builder =
        Node.builder()
            .name(name)
            .dataDirectory(root.resolve(name))
            .seeds(nodes.values().stream().map(it -> "" + it.address()).toArray(String[]::new))
            .admin("127.0.0.1:" + (21_101 + AGENTS.indexOf(name)))
            .application(new Echo())
            .chaos(true);
    if (gossips) {
      builder.coordinator(Coordinators.gossip()).sharedKeys(true).crdtReplicas(AGENTS.size());
    } else {
      builder
          .voters(voters.stream().map(NodeId::toString).toArray(String[]::new))
          .stateMachine(SHARED, new Marks());
    }
    Node node = (name.equals(WITHOUT_REPLICA) ? builder.withoutReplica() : builder).start();
    nodes.put(name, node);
    var _ = node.messages().on(SHARED, String.class, (text, _) -> echo(text));
    var _ = node.messages().reliable(SHARED).on(SHARED, String.class, (text, _) -> echo(text));
    var _ = node.aggregates().publish(SHARED, () -> name.equals("n3") ? 7 : 0);
    if (!gossips) {
      node.resources().type(SHARED + "-type", new Echo());
    }
  }

  private String echo(String text) {
    handled.add(text);
    return text;
  }

  /// Answers each request with its text, as a resource and as a singleton application.
  private final class Echo implements ResourceHandler, Application, ApplicationRun {
    @Override
    public ApplicationSpec spec() {
      return ApplicationSpec.of(SHARED).onOneNode();
    }

    @Override
    public ApplicationRun start(ApplicationContext context) {
      return this;
    }

    @Override
    public void start(OwnedResource resource, byte[] state) {}

    @Override
    public Object handle(OwnedResource resource, ResourceRequest request) throws Exception {
      return handle(request);
    }

    @Override
    public Object handle(ResourceRequest request) throws Exception {
      return echo(request.as(String.class));
    }

    @Override
    public void stop() {}
  }

  /// Stores each command, and answers a query with the equal command if there was one.
  private static final class Marks implements StateMachine {
    @Override
    public String refusal(byte[] command, StateReader state) {
      return "";
    }

    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      state.put(command, command);
      return command;
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return Objects.requireNonNullElse(state.get(query), new byte[0]);
    }
  }
}
