package dev.dcore.node.internal.operations.doctor;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.base.metrics.Alert;
import dev.dcore.node.internal.base.metrics.Sample;
import dev.dcore.node.internal.crdt.CrdtApi;
import dev.dcore.node.internal.crdt.CrdtApi.ReplicaStatus;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.AgentStatus;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import dev.dcore.node.internal.members.MembersApi.ViewInfo;
import dev.dcore.node.internal.operations.chaos.ChaosApi;
import dev.dcore.node.internal.operations.chaos.ChaosApi.ActiveFault;
import dev.dcore.node.internal.remote.RemoteApi;
import dev.dcore.node.internal.store.GroupApi;
import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one agent has answered, for [ClusterChecks] to judge. Gathering it uses only operations
/// that every agent serves, also during an upgrade. Agents also send this record to each other, as
/// JSON.
///
/// @param views null if they were left out
/// @param details null if the cluster rejects the agent, whose other answers would then wrongly
///   suggest a network problem
public record Evidence(AgentStatus status, @Nullable Views views, @Nullable Details details) {
  /// An agent may itself wait several seconds for the store's leader.
  private static final Duration METRICS_TIMEOUT = Duration.ofSeconds(10);

  /// Long enough for etcd or ZooKeeper to finish an election.
  private static final Duration COORDINATOR_TIMEOUT = Duration.ofSeconds(11);

  /// The answers that grow with the number of members.
  ///
  /// @param stable null in an agent's first seconds
  /// @param crdt null if that replica has stopped, which raises an alert
  public record Views(
      List<MemberInfo> members, @Nullable ViewInfo stable, @Nullable ReplicaStatus crdt) {}

  /// @param coordinator null unless the keys are in etcd or ZooKeeper
  public record Details(
      List<ActiveFault> faults, Metrics metrics, Store store, @Nullable Coordinator coordinator) {}

  /// @param samples the lines of the metrics that alerts read
  /// @param notReady why the readiness probe fails
  /// @param failure why the agent did not return its metrics
  public record Metrics(
      List<String> samples, @Nullable String notReady, @Nullable String failure) {}

  /// @param policyBlocks whether the agent leads, and its quorum policy blocks all writes
  /// @param unavailable why the agent cannot report on a replica that it should have
  /// @param standalone whether no other agent shares the agent's store
  public record Store(
      @Nullable GroupStatus group,
      boolean policyBlocks,
      @Nullable String unavailable,
      boolean standalone) {}

  /// @param problem why the agent's writes to the coordinator fail
  /// @param failure why the agent did not report on the coordinator
  public record Coordinator(String name, @Nullable String problem, @Nullable String failure) {}

  /// Asks an agent.
  ///
  /// @throws IOException if it does not answer
  public static Evidence gather(Witness agent) throws IOException {
    AgentStatus status = agent.call(MembersApi.STATUS);
    if (status.rejection() != null) {
      return new Evidence(status, null, null);
    }
    Views views =
        new Views(
            agent.call(MembersApi.MEMBERS),
            orNull(agent, MembersApi.STABLE_VIEW),
            orNull(agent, CrdtApi.STATUS));
    var faults = orNull(agent, ChaosApi.LIST);
    List<ActiveFault> active = faults == null ? List.of() : faults.faults();
    return new Evidence(
        status, views, new Details(active, metrics(agent), store(agent), coordinator(agent)));
  }

  public Evidence withoutViews() {
    return new Evidence(status, null, details);
  }

  private static <A> @Nullable A orNull(Witness agent, Endpoint<None, A> endpoint) {
    try {
      return agent.call(endpoint);
    } catch (IOException _) {
      return null;
    }
  }

  private static Metrics metrics(Witness agent) {
    List<String> samples = List.of();
    try {
      samples = AlertChecks.relevant(agent.metrics(METRICS_TIMEOUT));
      boolean ready = Alert.NOT_READY.worst(Sample.parse(String.join("\n", samples))).isEmpty();
      return new Metrics(samples, ready ? null : whyNotReady(agent), null);
    } catch (IOException e) {
      return new Metrics(samples, null, String.valueOf(e.getMessage()));
    }
  }

  private static @Nullable String whyNotReady(Witness agent) throws IOException {
    try {
      var _ = agent.call(DiagnosticsApi.READY, None.NONE, METRICS_TIMEOUT);
      return null;
    } catch (AdminClient.Refused e) {
      return e.getMessage();
    }
  }

  private static Store store(Witness agent) throws IOException {
    try {
      GroupStatus group = agent.call(GroupApi.STATUS);
      boolean blocked = group.leads() && group.notes() != null && policyBlocks(agent);
      return new Store(group, blocked, null, false);
    } catch (AdminClient.Refused e) {
      // An agent need not have a replica, unless it uses Raft.
      if (e.code() == ErrorCode.UNAVAILABLE) {
        return new Store(null, false, e.getMessage(), false);
      }
      RemoteApi.Coordinator coordinator = describe(agent);
      return coordinator.coordinator().equals("raft")
          ? new Store(null, false, e.getMessage(), false)
          : new Store(null, false, null, !coordinator.sharesKeys());
    }
  }

  private static boolean policyBlocks(Witness leader) throws IOException {
    try {
      var quorum = leader.call(GroupApi.QUORUM, GroupApi.WhatIf.NOTHING_LOST, Witness.PROMPT);
      return !quorum.writes() && !quorum.policy().equals(QuorumPolicy.NONE.toString());
    } catch (AdminClient.Refused _) {
      return false; // Its replica has just stopped.
    }
  }

  private static RemoteApi.Coordinator describe(Witness agent) throws IOException {
    return agent.call(RemoteApi.COORDINATOR, RemoteApi.Describe.UNCHECKED, Witness.PROMPT);
  }

  /// Checks the agent's connection to etcd or ZooKeeper. Each agent has its own.
  private static @Nullable Coordinator coordinator(Witness agent) {
    String name = "the coordinator";
    try {
      name = describe(agent).coordinator();
      if (name.equals("raft") || name.equals("gossip")) {
        return null;
      }
      Duration timeout = COORDINATOR_TIMEOUT.plus(Witness.PROMPT);
      var check =
          agent
              .call(RemoteApi.COORDINATOR, new RemoteApi.Describe(COORDINATOR_TIMEOUT), timeout)
              .check();
      return new Coordinator(name, check == null ? null : check.problem(), null);
    } catch (IOException e) {
      return new Coordinator(name, null, String.valueOf(e.getMessage()));
    }
  }
}
