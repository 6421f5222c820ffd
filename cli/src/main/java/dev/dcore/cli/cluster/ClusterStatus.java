package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.AgentProcess;
import dev.dcore.cli.agents.Agents;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.agents.DataDirectory;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.store.StoreView;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.metrics.Alert;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.AgentStatus;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import dev.dcore.node.internal.remote.RemoteApi;
import dev.dcore.node.internal.remote.RemoteApi.Describe;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The report that `dcore status` and `dcore up` print. It lists the nodes recorded in the data
/// directory, their processes, and how the members see each other.
///
/// @param leader the replicated store's leader, or null
/// @param store the state of the store and its replicas, or null if no agent has a replica
/// @param viewAgreement how well the agents agree on the member list. Each agent reports the
///   fraction of its recent peers that have the same list. This is the lowest such fraction, or
///   null if no agent responded.
/// @param rejections maps the name of each agent that the cluster rejects to the reason
/// @param waiting maps the name of each agent that has no replica of the store yet to the reason
/// @param cutOff the agents that track membership by gossip and consider themselves partitioned
/// @param coordinator the status of etcd or ZooKeeper, or null
record ClusterStatus(
    String cluster,
    @Nullable String leader,
    @Nullable Double viewAgreement,
    @Nullable StoreView store,
    List<NodeStatus> nodes,
    Map<String, String> rejections,
    Map<String, String> waiting,
    List<String> cutOff,
    @Nullable CoordinatorStatus coordinator) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// One row of the node table.
  ///
  /// @param pid the process id, or null if the process has exited or runs on another machine
  /// @param state the node's state as another member sees it, or null if no member answers
  /// @param admin the HOST:PORT of the node's admin API, or null if the data directory does not
  ///   record it
  record NodeStatus(
      String name,
      @Nullable Long pid,
      @Nullable String state,
      String address,
      @Nullable String admin) {}

  /// Whether etcd or ZooKeeper accepts an agent's writes.
  ///
  /// @param problem the reason why writes fail, or null if they succeed
  record CoordinatorStatus(String name, @Nullable String problem) {}

  ClusterStatus {
    cutOff = cutOff.stream().sorted(NaturalOrder.BY_NAME).toList();
    nodes =
        nodes.stream()
            .sorted(Comparator.comparing(NodeStatus::name, NaturalOrder.BY_NAME))
            .toList();
  }

  /// Returns a copy without the view agreement. That figure covers the last few seconds, so it is
  /// misleadingly low just after the cluster has formed.
  ClusterStatus justStarted() {
    return new ClusterStatus(
        cluster, leader, null, store, nodes, rejections, waiting, cutOff, coordinator);
  }

  /// Collects the status from the running agents.
  ///
  /// @param running the agents to query. If the first one does not belong to the local data
  ///   directory, the report describes that agent's cluster and ignores the local files.
  static ClusterStatus collect(Agents agents, List<AdminClient> running) throws CommandFailed {
    boolean isOtherCluster =
        !running.isEmpty() && agents.known().inSameCluster(running.getFirst()).isEmpty();
    List<Double> agreements = new ArrayList<>();
    Map<String, String> rejections = new ConcurrentSkipListMap<>(NaturalOrder.BY_NAME);
    List<String> cutOff = new CopyOnWriteArrayList<>();
    findIsolated(running, rejections, cutOff);
    // Prefer the agents that the cluster accepts, because a rejected agent considers all other
    // members dead.
    List<AdminClient> accepted =
        running.stream().filter(each -> !rejections.containsKey(each.name())).toList();
    Map<String, MemberInfo> observed = members(accepted.isEmpty() ? running : accepted, agreements);
    Map<String, NodeStatus> nodes = new TreeMap<>();
    String label = "";
    Optional<ClusterFile> recorded =
        isOtherCluster ? Optional.empty() : ClusterFile.read(agents.directory());
    if (isOtherCluster) {
      label = label(running.getFirst());
    } else if (recorded.isPresent()) {
      label = recorded.get().cluster();
      for (RecordedNode node : recorded.get().nodes()) {
        nodes.put(node.name(), ofRecorded(node, agents.directory(), observed.get(node.name())));
      }
    } else {
      AgentFacts facts = agents.known().facts();
      label = facts.cluster();
      nodes.put(
          facts.name(),
          new NodeStatus(
              facts.name(),
              AgentProcess.of(facts).runsIn(agents.directory()) ? facts.pid() : null,
              state(observed.get(facts.name())),
              facts.address(),
              facts.admin()));
    }
    for (MemberInfo member : observed.values()) {
      nodes.putIfAbsent(
          member.name(),
          new NodeStatus(member.name(), null, member.state(), member.address(), null));
    }
    Map<String, String> waiting = new TreeMap<>(NaturalOrder.BY_NAME);
    StoreView store = StoreView.look(accepted.isEmpty() ? running : accepted, waiting);
    return new ClusterStatus(
        label,
        store == null ? null : store.leader(),
        agreements.stream().min(Comparator.naturalOrder()).orElse(null),
        store,
        new ArrayList<>(nodes.values()),
        rejections,
        waiting,
        cutOff,
        recorded.map(ClusterFile::coordinatedElsewhere).orElse(true) ? coordinator(running) : null);
  }

  /// Finds rejected and partitioned agents. Queries all concurrently, so that their timeouts
  /// overlap.
  private static void findIsolated(
      List<AdminClient> running, Map<String, String> rejections, List<String> cutOff) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (AdminClient agent : running) {
        threads.execute(
            () -> {
              try {
                AgentStatus status = status(agent);
                if (Boolean.TRUE.equals(status.cutOff())) {
                  cutOff.add(agent.name());
                }
                String why = status.rejection();
                if (why != null) {
                  rejections.put(agent.name(), why);
                }
              } catch (IOException _) {
                // Ignore an agent that does not respond. The node table still shows how the other
                // members see it.
              }
            });
      }
    }
  }

  /// Returns the external coordinator's status, according to the first agent that responds.
  private static @Nullable CoordinatorStatus coordinator(List<AdminClient> running) {
    for (AdminClient agent : running) {
      try {
        String name =
            Caller.of(agent.within(TIMEOUT))
                .call(RemoteApi.COORDINATOR, Describe.UNCHECKED)
                .coordinator();
        if (!ClusterFile.isElsewhere(name)) {
          return null;
        }
        // The agent itself waits for the servers for one timeout.
        Caller patient = Caller.of(agent.within(TIMEOUT.multipliedBy(2)));
        var check = patient.call(RemoteApi.COORDINATOR, new Describe(TIMEOUT)).check();
        return new CoordinatorStatus(name, check == null ? null : check.problem());
      } catch (IOException _) {
        // Try the next agent.
      }
    }
    return null;
  }

  private static AgentStatus status(AdminClient agent) throws IOException {
    return Output.shown(Caller.of(agent.within(TIMEOUT)).call(MembersApi.STATUS));
  }

  private static String label(AdminClient agent) throws CommandFailed {
    try {
      return status(agent).facts().cluster();
    } catch (IOException e) {
      throw new CommandFailed("the agent " + agent.name() + " failed: " + e.getMessage(), e);
    }
  }

  /// Renders the report as JSON or text.
  ///
  /// @param dataDirectory the data directory to name in any commands that the text suggests
  String render(boolean asJson, Path dataDirectory) {
    return asJson ? render(true) : DataDirectory.inCommands(dataDirectory, render(false));
  }

  String render(boolean asJson) {
    if (asJson) {
      return Output.prettyJson(json()) + "\n";
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("NAME", "PID", "STATE", "ADDRESS", "ADMIN"));
    for (NodeStatus node : nodes) {
      rows.add(
          List.of(
              node.name(),
              Output.orDash(node.pid()),
              Output.orDash(node.state()),
              node.address(),
              Output.orDash(node.admin())));
    }
    Double agreement = viewAgreement;
    String agreementText =
        agreement == null
            ? ""
            : String.format(Locale.ROOT, ", view agreement %.0f %%", 100 * agreement);
    StoreView replicated = store;
    return "cluster "
        + cluster
        + agreementText
        + "\n"
        + (coordinator == null || coordinator.problem() == null ? "" : coordinator.problem() + "\n")
        + (replicated == null ? "" : replicated.text())
        + Output.table(rows)
        + rejections.entrySet().stream()
            .map(each -> each.getKey() + " is rejected by the cluster: " + each.getValue() + "\n")
            .collect(Collectors.joining())
        + cutOff.stream()
            .map(name -> Alert.GOSSIP_CUT_OFF.problem(name, "") + "\n")
            .collect(Collectors.joining())
        + waiting.entrySet().stream()
            .map(each -> each.getKey() + ": " + each.getValue() + "\n")
            .collect(Collectors.joining())
        + (replicated == null || replicated.replicas().isEmpty() ? "" : "\n" + replicated.table());
  }

  /// Returns the report in the form `{cluster, leader, viewAgreement, store, nodes: [{name, pid,
  /// state, address, admin}]}`.
  JsonObject json() {
    JsonObject json =
        new JsonObject()
            .with("cluster", cluster)
            .with("leader", leader)
            .with("viewAgreement", viewAgreement);
    StoreView replicated = store;
    json.put("store", replicated == null ? null : replicated.json());
    if (coordinator != null) {
      json.put(
          "coordinator",
          new JsonObject().with("name", coordinator.name()).with("problem", coordinator.problem()));
    }
    json.put("nodes", Json.tree(nodes));
    if (!rejections.isEmpty()) {
      json.put("rejections", new JsonObject(rejections));
    }
    if (!cutOff.isEmpty()) {
      json.put("cutOff", Json.tree(cutOff));
    }
    if (!waiting.isEmpty()) {
      json.put("waiting", new JsonObject(waiting));
    }
    return json;
  }

  private static NodeStatus ofRecorded(
      RecordedNode node, Path dataDirectory, @Nullable MemberInfo observed) {
    Optional<AgentProcess> process = node.running(dataDirectory);
    return new NodeStatus(
        node.name(),
        process.isPresent() ? process.get().pid() : null,
        state(observed),
        node.address(),
        node.adminNow(dataDirectory));
  }

  /// Returns the members by name, as the first responding agent sees them. That agent's own entry
  /// is taken from a second agent if possible, so that no member reports on itself. Also adds the
  /// view agreement of these agents to `agreements`.
  private static Map<String, MemberInfo> members(
      List<AdminClient> running, List<Double> agreements) {
    Map<String, MemberInfo> byName = new LinkedHashMap<>();
    String firstObserver = "";
    for (AdminClient observer : running) {
      try {
        List<MemberInfo> members =
            Output.shown(Caller.of(observer.within(TIMEOUT)).call(MembersApi.MEMBERS));
        Double agreement = status(observer).viewAgreement();
        if (agreement != null) {
          agreements.add(agreement);
        }
        if (firstObserver.isEmpty()) {
          firstObserver = observer.name();
          members.forEach(member -> byName.put(member.name(), member));
        } else {
          String first = firstObserver;
          members.stream()
              .filter(member -> member.name().equals(first))
              .forEach(member -> byName.put(first, member));
          return byName;
        }
      } catch (IOException _) {
        // Try the next agent.
      }
    }
    return byName;
  }

  private static @Nullable String state(@Nullable MemberInfo observed) {
    return observed == null ? null : observed.state();
  }
}
