package dev.dcore.node.internal.store;

import static dev.dcore.node.admin.Routes.await;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.Quorum;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.store.GroupApi.QuorumStatus;
import java.util.ArrayList;
import java.util.List;

/// Serves the quorum endpoints of [GroupApi]. One reports whether writes can commit, and which
/// failures the store would survive. The other sets the quorum policy.
record QuorumRoutes(GroupRoutes groups, StoreFeature store) {
  void serve(Server server) {
    server.serve(GroupApi.QUORUM, request -> status(request.lose()));
    server.serve(GroupApi.SET_POLICY, this::set);
  }

  private ReplicaGroup group() throws RequestRefused {
    if (store.group().isEmpty() && store.hasConsensus()) {
      throw new RequestRefused(
          409,
          "a quorum policy applies only to the built-in store, and the keys are in "
              + store.coordinator()
              + ", which has its own quorum rules");
    }
    return groups.group();
  }

  /// Returns the status of the quorum, optionally under the assumption that some voters have
  /// failed.
  ///
  /// @param assumedFailed the names or tags of the voters to treat as failed
  private QuorumStatus status(List<String> assumedFailed) throws RequestRefused {
    ReplicaGroup group = group();
    RaftStatus raft = await(group.status()).raft();
    Quorum actual = await(group.quorum());
    Quorum assumed = assumedFailed.isEmpty() ? actual : actual.without(assumedFailed);
    // In a what-if query, assume that the remaining voters elect a leader.
    boolean hasLeader = !assumedFailed.isEmpty() || raft.leader() != null;
    String blockedReason =
        hasLeader || !assumed.writes() ? assumed.obstacle() : "no leader has been elected yet";
    List<String> tolerableLosses = new ArrayList<>();
    List<String> fatalLosses = new ArrayList<>();
    assumed
        .losses()
        .forEach((loss, continues) -> (continues ? tolerableLosses : fatalLosses).add(loss));
    List<String> lost = new ArrayList<>();
    for (int i = 0; i < actual.voters().size(); i++) {
      if (actual.voters().get(i).alive() && !assumed.voters().get(i).alive()) {
        lost.add(actual.voters().get(i).name());
      }
    }
    return new QuorumStatus(
        store.origin(),
        raft.leader() == null ? null : name(actual, raft.leader()),
        actual.policy().toString(),
        blockedReason.isEmpty(),
        blockedReason.isEmpty() ? describeQuorum(assumed) : blockedReason,
        lost,
        tolerableLosses,
        fatalLosses,
        assumed.voters().stream().map(GroupApi.Voter::of).toList());
  }

  private static String describeQuorum(Quorum quorum) {
    return quorum.majority()
        + (quorum.policy().isNone() ? "" : "; they meet the policy " + quorum.policy());
  }

  private static String name(Quorum quorum, NodeId id) {
    return quorum.voters().stream()
        .filter(each -> each.id().equals(id))
        .map(Quorum.Voter::name)
        .findFirst()
        .orElse(id.toString());
  }

  private QuorumStatus set(GroupApi.SetPolicy request) throws RequestRefused {
    await(group().setPolicy(QuorumPolicy.parse(request.policy()), request.force()));
    return status(List.of());
  }
}
