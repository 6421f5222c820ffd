package dev.dcore.cli.doctor;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AgentProcess;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.agents.DataDirectory;
import dev.dcore.cli.cluster.AgentPorts;
import dev.dcore.cli.cluster.CoordinatorStatus;
import dev.dcore.cli.cluster.Readiness;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.base.TypedSpan;
import dev.dcore.kernel.cluster.marks.Mark;
import dev.dcore.kernel.consensus.QuorumPolicy;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.chaos.ChaosApi;
import dev.dcore.node.chaos.ChaosApi.ActiveFault;
import dev.dcore.node.diagnostics.Finding;
import dev.dcore.node.endpoints.Caller;
import dev.dcore.node.members.MembersApi;
import dev.dcore.node.members.MembersApi.AgentStatus;
import dev.dcore.node.members.MembersApi.MemberInfo;
import dev.dcore.node.members.MembersApi.ViewInfo;
import dev.dcore.node.members.MembersApi.ViewMember;
import dev.dcore.node.monitoring.Alert;
import dev.dcore.node.process.Processes;
import dev.dcore.node.remote.RemoteApi;
import dev.dcore.node.store.GroupApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The checks that `dcore doctor` runs on each agent: whether its process is running, whether it
/// answers, whether it has joined the cluster, and whether it sees the same members as the others.
/// The agents come from the cluster file, or are listed by the user.
final class AgentChecks {
  /// Request timeout. A healthy agent answers much sooner.
  private static final Duration TIMEOUT = Duration.ofMillis(1_500);

  /// Timeout for the coordinator check, long enough for etcd or ZooKeeper to finish an election.
  private static final Duration COORDINATOR_TIMEOUT = Duration.ofSeconds(11);

  private final Path dataDirectory;
  private final List<Finding> allFindings = new ArrayList<>();
  private final SequencedMap<String, List<MemberInfo>> views = new LinkedHashMap<>();
  private final StoreChecks store = new StoreChecks(allFindings);
  private final CrdtChecks crdts = new CrdtChecks();
  private final AlertChecks alerts = new AlertChecks();

  /// Alerts to suppress, because another check has reported the same problem.
  private final Set<Alert> explained = EnumSet.noneOf(Alert.class);

  private final Set<String> ids = new TreeSet<>();

  /// The ids of agents that still have a directory, but that `dcore up` no longer starts.
  private final Set<String> dropped = new TreeSet<>();

  private final Set<String> rejected = new TreeSet<>();

  /// The problems already reported. A problem that several agents see is reported only once.
  private final Set<String> reported = new TreeSet<>();

  /// True if the agents were started individually with `dcore agent`, rather than by `dcore up`.
  private final boolean startedByHand;

  private boolean replicated;
  private boolean coordinatedElsewhere;
  private boolean optionsCompared;

  /// True once a check has reported that the agents cannot share data because their options differ.
  private boolean dataSplitReported;

  AgentChecks(Path dataDirectory) {
    this(dataDirectory, DataDirectory.isOfOneAgent(dataDirectory));
  }

  AgentChecks(Path dataDirectory, boolean startedByHand) {
    this.dataDirectory = dataDirectory;
    this.startedByHand = startedByHand;
  }

  /// Checks every agent in the cluster file, and returns all findings.
  List<Finding> check(ClusterFile cluster) {
    int running = 0;
    replicated = !cluster.voters().isEmpty();
    coordinatedElsewhere = cluster.coordinatedElsewhere();
    for (RecordedNode node : cluster.nodes()) {
      checkIdentity(node);
      Optional<AgentProcess> process = node.running(dataDirectory);
      if (process.isPresent()) {
        running++;
        checkRunning(node, process.get());
      } else {
        checkStopped(node);
      }
    }
    allFindings.add(Finding.ok("agents", running + " of " + cluster.nodes().size() + " running"));
    DirectoryChecks.unrecorded(dataDirectory, cluster).values().forEach(dropped::add);
    return conclude(running == cluster.nodes().size());
  }

  /// Checks an agent by its admin API alone.
  void check(String name, AdminClient client) {
    try {
      checkThroughApi(name, name, client, "`dcore logs --agent " + client.name() + "`");
    } catch (IOException e) {
      allFindings.add(Finding.wrong(name, name + " stopped answering: " + e.getMessage()));
    }
  }

  /// Compares the agents' responses, and returns all findings.
  List<Finding> conclude(boolean allRunning) {
    if (views.size() > 1) {
      checkViewsAgree();
    }
    allFindings.addAll(crdts.findings());
    if (crdts.reportsUnreachableMember()) {
      explained.add(Alert.CRDT_REPLICA_GONE);
    }
    checkVoters(allRunning);
    explained.addAll(store.explained());
    allFindings.addAll(alerts.findings(explained, allFindings));
    return allFindings;
  }

  /// Checks this agent's connection to etcd or ZooKeeper. Each agent has its own connection.
  private void checkCoordinator(String name, AdminClient client) {
    try {
      CoordinatorStatus.fetch(client, COORDINATOR_TIMEOUT)
          .map(
              status ->
                  status.problem() == null
                      ? Finding.ok("coordinator", status.name() + " answers " + name)
                      : Finding.wrong("coordinator", status.problem()))
          .ifPresent(allFindings::add);
    } catch (IOException e) {
      allFindings.add(
          Finding.note(
              "coordinator", name + " did not report its coordinator's status: " + e.getMessage()));
    }
  }

  /// Checks the identity files, without which an agent cannot start or restart.
  private void checkIdentity(RecordedNode node) {
    try {
      Node.findIdentity(node.directory(dataDirectory)).map(NodeId::toString).ifPresent(ids::add);
    } catch (IOException e) {
      allFindings.add(
          Finding.wrong(
              node.name(),
              e.getMessage()
                  + ": restore an identity file from a copy, or delete the directory so that "
                  + node.name()
                  + " starts again without its data and its vote"));
    }
  }

  private void checkVoters(boolean allRunning) {
    Set<String> alive = new TreeSet<>();
    for (List<MemberInfo> view : views.values()) {
      view.stream().filter(MemberInfo::alive).map(MemberInfo::id).forEach(alive::add);
    }
    store.leader();
    store.voters(ids, alive, (id, majority) -> remedy(id, majority, allRunning));
  }

  /// Returns advice on what to do about a voter that is not alive.
  ///
  /// @param majority whether a majority of the voters is alive, so that the voters can be changed
  /// @param allRunning whether all checked agents are running
  String remedy(String id, boolean majority, boolean allRunning) {
    if (rejected.contains(id)) {
      return "the cluster rejects it: readmit it, or remove it with `dcore voters --remove "
          + id
          + "`";
    }
    if (ids.contains(id)) {
      return "start it with " + startCommand();
    }
    if (dropped.contains(id)) {
      return "`dcore up` no longer starts it: remove it with `dcore voters --remove " + id + "`";
    }
    // Recommend restoring from the most up-to-date replica, because a restore loses any writes that
    // the chosen replica lacks. A replica on a replaced disk has no data at all.
    String newest = "the backup with the highest term (on a tie, the highest revision)";
    if (startedByHand) {
      return majority
          ? store.replacement(id)
          : "start it; if a majority has stopped for good, run `dcore voters --take-over`, or back"
              + " up each surviving agent with `backup FILE --read local`, stop all agents, and on"
              + " all of them restore "
              + newest;
    }
    String lost = "its directory is lost: ";
    if (majority) {
      return lost
          + (allRunning ? "" : "run `dcore up --detach` first, then ")
          + "the new agent with its name takes the vote; if there is none, run `dcore voters"
          + " --remove "
          + id
          + "`";
    }
    if (!allRunning) {
      return lost + "run `dcore up --detach` first, since the other voters may be a majority";
    }
    return lost
        + "back up each agent with `dcore backup FILE --read local --agent NAME`, run `dcore down`,"
        + " and run `dcore restore FILE` with "
        + newest;
  }

  private String startCommand() {
    return startedByHand ? "`dcore agent`" : "`dcore up --detach`";
  }

  /// Whether a quorum policy is set and the leader currently lacks a quorum for writes.
  private static boolean policyBlocks(Caller leader) throws IOException {
    try {
      GroupApi.QuorumStatus quorum = leader.call(GroupApi.QUORUM, GroupApi.WhatIf.NOTHING_LOST);
      return !quorum.writes() && !quorum.policy().equals(QuorumPolicy.NONE.toString());
    } catch (AdminClient.Refused _) {
      return false; // The agent's release has no policies, or its replica has just stopped.
    }
  }

  /// Checks the agent's replica of the store. An agent that `up` did not start may have no replica,
  /// so an error response from it is not necessarily a problem.
  private void checkReplica(String check, String agentLabel, Caller agent) throws IOException {
    try {
      GroupApi.GroupStatus group = Output.shown(agent.call(GroupApi.STATUS));
      store.replica(
          agentLabel, group, group.leads() && group.notes() != null && policyBlocks(agent));
    } catch (AdminClient.Refused e) {
      if (!startedByHand) {
        throw e;
      }
      var coordinator = agent.call(RemoteApi.COORDINATOR, RemoteApi.Describe.UNCHECKED);
      // If the agent uses Raft, any error here means that its store is unavailable.
      if (e.code() == ErrorCode.UNAVAILABLE || coordinator.coordinator().equals("raft")) {
        store.unavailable(check, agentLabel + ": " + e.getMessage());
      } else if (!coordinator.sharesKeys() && !dataSplitReported) {
        allFindings.add(
            Finding.note(
                check,
                agentLabel
                    + " has a standalone store, which no other agent shares: to use the "
                    + "cluster's store, start it with an empty directory, seeds and the "
                    + "other agents' --coordinator"));
      }
    }
  }

  private void checkRunning(RecordedNode node, AgentProcess process) {
    String check = node.name();
    String agentLabel = node.name() + " (pid " + process.pid() + ")";
    if (Processes.isStopped(process.pid())) {
      allFindings.add(
          Finding.wrong(
              check,
              agentLabel + " is stopped by a signal: resume it with kill -CONT " + process.pid()));
      return;
    }
    try {
      Path log = node.directory(dataDirectory).resolve("agent.log");
      checkThroughApi(
          check, agentLabel, node.client(dataDirectory).within(TIMEOUT), log.toString());
    } catch (IOException e) {
      allFindings.add(
          Finding.wrong(
              check,
              agentLabel
                  + " is running but does not answer ("
                  + e.getMessage()
                  + "): see its log, or stop it with kill -9 "
                  + process.pid()
                  + " and start it with "
                  + startCommand()));
    }
  }

  /// Runs the checks that use the agent's admin API.
  ///
  /// @param check the agent's name, which labels the findings
  /// @param agentLabel how messages refer to the agent
  /// @param log the path or command that shows the agent's log
  private void checkThroughApi(String check, String agentLabel, AdminClient client, String log)
      throws IOException {
    Caller caller = Caller.of(client);
    AgentStatus status = Output.shown(caller.call(MembersApi.STATUS));
    String rejection = status.rejection();
    if (rejection != null) {
      // Skip the remaining checks. They would fail too, and wrongly suggest a network problem.
      allFindings.add(
          Finding.wrong(check, agentLabel + " is rejected by the cluster: " + rejection));
      rejected.add(status.id());
      return;
    }
    var members = Output.shown(caller.call(MembersApi.MEMBERS));
    views.put(check, members);
    reportInjectedFaults(caller);
    checkStableView(caller);
    compareOptions(client);
    crdts.ask(
        caller, members.isEmpty() ? Mark.NONE : Mark.of(Metadata.of(members.getFirst().tags())));
    alerts.ask(check, agentLabel, client);
    if (replicated || startedByHand) {
      checkReplica(check, agentLabel, caller);
    }
    if (coordinatedElsewhere || startedByHand) {
      checkCoordinator(check, client);
    }
    String phaseText = agentLabel + " is " + status.phase();
    if (Readiness.isHealthyPhase(status.phase())) {
      allFindings.add(Finding.ok(check, phaseText + " and sees " + status.alive() + " alive"));
    } else {
      String why = status.phaseDetail() == null ? "" : " (" + status.phaseDetail() + ")";
      allFindings.add(Finding.wrong(check, phaseText + why + ": see its log, " + log));
      explained.add(Alert.NOT_JOINED);
    }
  }

  /// Compares the members' options. One agent is enough, because it queries all members.
  private void compareOptions(AdminClient client) {
    if (optionsCompared) {
      return;
    }
    try {
      Caller longTimeoutCaller = Caller.of(client.within(AgentCalls.SURVEY_TIMEOUT));
      for (var each : Output.shown(longTimeoutCaller.call(MembersApi.MISMATCHES)).mismatches()) {
        dataSplitReported |= each.splitsData();
        allFindings.add(
            each.splitsData()
                ? Finding.wrong("options", each.problem())
                : Finding.note("options", each.problem()));
      }
      optionsCompared = true;
    } catch (IOException _) {
      // Ask the next agent instead.
    }
  }

  /// Reports injected faults, which usually explain the other findings.
  private void reportInjectedFaults(Caller agent) {
    try {
      for (ActiveFault each : Output.shown(agent.call(ChaosApi.LIST)).faults()) {
        String fault = each.fault();
        if (reported.add(fault)) {
          String left = TypedSpan.text(each.left().toMillis());
          allFindings.add(
              Finding.note(
                  "chaos",
                  "the fault `"
                      + fault
                      + "` was injected, and expires in "
                      + left
                      + ": `dcore chaos heal` clears it"));
        }
      }
    } catch (IOException _) {
      // Later checks report an agent that does not answer.
    }
  }

  private void checkStableView(Caller agent) {
    try {
      findStuckView(Output.shown(agent.call(MembersApi.STABLE_VIEW)))
          .filter(finding -> reported.add(finding.check()))
          .ifPresent(allFindings::add);
    } catch (IOException _) {
      // An agent has no stable view in its first seconds.
    }
  }

  /// Returns a finding if the stable view (the agreed member list) cannot change because no
  /// majority of its members is alive. Dead members count towards the view's size, since they may
  /// merely be cut off by a partition.
  static Optional<Finding> findStuckView(ViewInfo view) {
    List<ViewMember> members = view.members();
    List<String> missing = new ArrayList<>();
    int left = 0;
    for (ViewMember member : members) {
      String state = member.state();
      if (state == null) {
        // Identify the member by its id, because another agent has taken over its name.
        missing.add(member.id());
      } else if (state.equals("dead")) {
        missing.add(String.valueOf(member.name()));
      } else if (state.equals("left")) {
        left++;
      }
    }
    int alive = members.size() - missing.size() - left;
    if (missing.isEmpty() || 2 * alive > members.size()) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.wrong(
            "stable view",
            "it cannot change while only "
                + alive
                + " of its "
                + members.size()
                + " members are alive (missing: "
                + String.join(", ", missing)
                + "): run `dcore force-leave NODE` for each member that will not come back"));
  }

  private void checkStopped(RecordedNode node) {
    // An agent deletes this file when it shuts down cleanly.
    boolean died = Files.exists(node.directory(dataDirectory).resolve("agent.json"));
    if (died) {
      allFindings.add(
          Finding.wrong(
              node.name(),
              node.name()
                  + " did not shut down cleanly: start it with "
                  + startCommand()
                  + (startedByHand ? "" : ", or stop all with `dcore down`")));
    }
    for (int port : AgentPorts.taken(node)) {
      allFindings.add(
          Finding.wrong(
              node.name(),
              "the port "
                  + port
                  + " of "
                  + node.name()
                  + " is used by another program: stop that program"));
    }
  }

  private void checkViewsAgree() {
    String first = views.firstEntry().getKey();
    List<MemberInfo> seen = views.firstEntry().getValue();
    for (var other : views.entrySet()) {
      String differs = difference(first, seen, other.getKey(), other.getValue());
      if (differs != null) {
        allFindings.add(
            Finding.wrong(
                "view",
                differs + ": wait ten seconds, and if this persists run `dcore reachability`"));
        return;
      }
    }
    allFindings.add(
        Finding.ok("view", "all " + views.size() + " agents that answer see the same members"));
  }

  private static String stateKey(MemberInfo member) {
    return member.id() + " " + member.state() + " " + member.incarnation();
  }

  /// Describes the first difference between two agents' member lists, or returns null if they
  /// match.
  static @Nullable String difference(
      String firstAgent, List<MemberInfo> firstView, String other, List<MemberInfo> secondView) {
    Map<String, MemberInfo> byId = new LinkedHashMap<>();
    secondView.forEach(member -> byId.put(member.id(), member));
    for (MemberInfo member : firstView) {
      MemberInfo counterpart = byId.remove(member.id());
      if (counterpart == null) {
        return other + " does not know " + member.name() + ", which " + firstAgent + " knows";
      }
      if (!stateKey(member).equals(stateKey(counterpart))) {
        return firstAgent
            + " sees "
            + member.name()
            + " "
            + member.state()
            + " in incarnation "
            + member.incarnation()
            + ", and "
            + other
            + " sees it "
            + counterpart.state()
            + " in incarnation "
            + counterpart.incarnation();
      }
    }
    return byId.isEmpty()
        ? null
        : firstAgent
            + " does not know "
            + byId.values().iterator().next().name()
            + ", which "
            + other
            + " knows";
  }
}
