package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.command.Output;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import dev.dcore.node.internal.operations.doctor.ClusterChecks;
import dev.dcore.node.internal.store.GroupApi;
import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Checks whether a local cluster is ready: every agent has joined, and sees every other agent
/// alive at its current incarnation.
public final class Readiness {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Path dataDirectory;

  public Readiness(Path dataDirectory) {
    this.dataDirectory = dataDirectory;
  }

  /// Returns why the replicated store is not usable yet, or null once any node reports a leader,
  /// and each node that has replaced a voter has its vote.
  @Nullable String whyNoStore(List<RecordedNode> nodes) {
    String reason = "the store has no leader yet";
    for (RecordedNode node : nodes) {
      try {
        GroupStatus group = caller(node).call(GroupApi.STATUS);
        if (group.leader() != null) {
          // A new replica may not know the voters' names yet.
          Optional<RecordedNode> leader =
              nodes.stream().filter(each -> each.name().equals(group.leader())).findFirst();
          return whyVoteIsPending(
              leader.isEmpty() || group.leads()
                  ? group
                  : caller(leader.get()).call(GroupApi.STATUS),
              nodes);
        }
      } catch (IOException _) {
        reason = node.name() + " does not answer yet";
      }
    }
    return reason;
  }

  private static @Nullable String whyVoteIsPending(GroupStatus group, List<RecordedNode> nodes) {
    return group.missingVoterIds().stream()
        .map(id -> group.voters().get(group.voterIds().indexOf(id)))
        .filter(name -> nodes.stream().anyMatch(node -> node.name().equals(name)))
        .map(name -> name + " does not have its vote yet")
        .findFirst()
        .orElse(null);
  }

  /// Returns why the cluster is not ready, or null if it is ready.
  public @Nullable String whyNotReady(List<RecordedNode> nodes) {
    Map<String, List<MemberInfo>> views = new LinkedHashMap<>();
    for (RecordedNode node : nodes) {
      if (node.serving(dataDirectory).isEmpty()) {
        return node.name() + " is not listening yet";
      }
      try {
        List<MemberInfo> view = Output.shown(caller(node).call(MembersApi.MEMBERS));
        // Stop at the first agent that does not see all others. Querying the remaining agents would
        // only add load while they start.
        if (view.stream().filter(MemberInfo::alive).count() < nodes.size()) {
          return whyIncomplete(node, view, nodes);
        }
        views.put(node.name(), view);
      } catch (IOException e) {
        return node.name() + " does not answer yet";
      }
    }
    return disagreement(views);
  }

  /// Explains why `observer` does not see all other agents. If the cluster has rejected an agent,
  /// that is reported first, because waiting will not fix it.
  private String whyIncomplete(
      RecordedNode observer, List<MemberInfo> view, List<RecordedNode> nodes) {
    List<String> seen = view.stream().filter(MemberInfo::alive).map(MemberInfo::name).toList();
    Optional<RecordedNode> unseen =
        nodes.stream().filter(node -> !seen.contains(node.name())).findFirst();
    return rejection(observer)
        .or(() -> unseen.flatMap(this::rejection))
        .orElse(observer.name() + " does not see all other agents alive yet");
  }

  private Optional<String> rejection(RecordedNode node) {
    try {
      String why = Output.shown(caller(node).call(MembersApi.STATUS)).rejection();
      return Optional.ofNullable(why)
          .map(reason -> node.name() + " is rejected by the cluster (" + reason + ")");
    } catch (IOException _) {
      return Optional.empty(); // It is still starting.
    }
  }

  private Caller caller(RecordedNode node) throws IOException {
    return Caller.of(node.client(dataDirectory).within(TIMEOUT));
  }

  /// Describes the first problem in the member lists: an agent that is not in a healthy phase, or
  /// that another agent does not see alive. Returns null if there is none.
  ///
  /// @param views each agent's member list, by agent name. Each list starts with that agent itself.
  static @Nullable String disagreement(Map<String, List<MemberInfo>> views) {
    for (var view : views.entrySet()) {
      MemberInfo self = view.getValue().getFirst();
      if (!ClusterChecks.isHealthyPhase(self.phase())) {
        return view.getKey() + " is still " + self.phase();
      }
      for (var other : views.entrySet()) {
        if (other.getValue().stream().noneMatch(member -> isAlive(member, self))) {
          return other.getKey() + " does not see " + view.getKey() + " alive";
        }
      }
    }
    return null;
  }

  private static boolean isAlive(MemberInfo seen, MemberInfo self) {
    return seen.id().equals(self.id()) && seen.alive() && seen.incarnation() >= self.incarnation();
  }
}
