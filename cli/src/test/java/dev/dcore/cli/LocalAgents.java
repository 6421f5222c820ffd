package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.cluster.ClusterPlan;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Runs the agents of a data directory in the test's JVM, without TLS.
///
/// Close them before running `dcore down`, which would otherwise signal this JVM.
final class LocalAgents implements AutoCloseable {
  private final Map<String, Agent> agents = new LinkedHashMap<>();

  private LocalAgents() {}

  /// Records a new cluster, as `up --insecure` does, and starts it.
  static LocalAgents up(Dcore dcore, int nodes, String coordinator) throws Exception {
    ClusterPlan.Request request =
        new ClusterPlan.Request(nodes, null, coordinator, null, true, List.of(), List.of());
    ClusterPlan.make(dcore.dataDirectory(), request).cluster().write(dcore.dataDirectory());
    return start(dcore);
  }

  /// Like [#up], with `--coordinator gossip --shared-keys=false`.
  static LocalAgents upWithStandaloneStores(Dcore dcore, int nodes) throws Exception {
    ClusterPlan.Request request =
        new ClusterPlan.Request(nodes, null, "gossip", null, true, List.of(), List.of());
    ClusterFile cluster = ClusterPlan.make(dcore.dataDirectory(), request).cluster();
    cluster.withSharedKeys(false).write(dcore.dataDirectory());
    return start(dcore);
  }

  /// Starts the recorded cluster, and returns when each agent sees all others.
  static LocalAgents start(Dcore dcore) throws Exception {
    ClusterFile cluster = dcore.cluster();
    LocalAgents started = new LocalAgents();
    try {
      for (RecordedNode node : cluster.nodes()) {
        started.agents.put(node.name(), started.start(cluster, node, dcore.dataDirectory()));
      }
      for (String name : cluster.names()) {
        Dcore.await(
            name + " sees all agents",
            PATIENCE,
            () ->
                dcore.members(name).stream().filter(MemberInfo::alive).count()
                    == cluster.nodes().size());
      }
      return started;
    } catch (Exception | AssertionError e) {
      started.close();
      throw e;
    }
  }

  private Agent start(ClusterFile cluster, RecordedNode node, Path dataDirectory) throws Exception {
    Path home = node.directory(dataDirectory);
    String[] seeds =
        cluster.nodes().stream()
            .filter(other -> !other.equals(node))
            .map(RecordedNode::address)
            .toArray(String[]::new);
    NodeBuilder builder =
        Node.builder()
            .name(node.name())
            .cluster(cluster.cluster())
            .bind(node.address())
            .seeds(seeds)
            .stopTimeout(PATIENCE)
            .crdtReplicas(cluster.nodes().size())
            .insecure(true);
    List<String> options = cluster.arguments(Node.findVoters(home));
    if (options.contains("--voters")) {
      builder.voters(options.get(options.indexOf("--voters") + 1).split(",", -1));
    }
    if (options.contains("gossip")) {
      builder.coordinator(Coordinators.gossip()).sharedKeys(options.contains("--shared-keys=true"));
    }
    if (cluster.electionMillis() > 0) {
      String timeout = options.get(options.indexOf("--election-timeout") + 1);
      builder.electionTimeout(new SpanConverter().convert(timeout));
    }
    return Agent.start(builder, home, NodeBuilder.listenAddress(node.admin()));
  }

  /// Restarts an agent with the options currently in the cluster file.
  void restart(Dcore dcore, String name) throws Exception {
    agents.remove(name).close();
    ClusterFile cluster = dcore.cluster();
    agents.put(name, start(cluster, cluster.node(name).orElseThrow(), dcore.dataDirectory()));
  }

  Node node(String name) {
    return agents.get(name).node();
  }

  /// Starts a graceful shutdown and blocks it after the first step.
  void beginToLeave(String name) {
    Node node = agents.get(name).node();
    var _ = node.onStop(() -> node.whenDown().get());
    var _ = node.leave();
  }

  /// Halts an agent without notifying the others.
  void crash(String name) {
    try (Agent agent = agents.remove(name)) {
      agent.node().halt();
    }
  }

  @Override
  public void close() {
    List.copyOf(agents.keySet()).forEach(this::crash);
  }
}
