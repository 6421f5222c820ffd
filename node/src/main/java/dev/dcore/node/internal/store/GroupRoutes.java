package dev.dcore.node.internal.store;

import static dev.dcore.node.admin.Routes.await;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.AskTransfers;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.kernel.internal.replica.bootstrap.Founding;
import dev.dcore.kernel.internal.replica.upstream.Upstream;
import dev.dcore.kernel.internal.replica.voters.VoterList.Voter;
import dev.dcore.kernel.internal.replica.voters.VotersReport;
import dev.dcore.node.Group;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.store.GroupApi.Follower;
import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Serves the operations of [GroupApi] for the replica's status, leadership transfer and changes of
/// voters. It translates between members' names and ids, and refuses an ambiguous name.
public record GroupRoutes(NodeContext context, StoreFeature store) {
  /// The timeout for asking the node's event loop whether the cluster has a second, conflicting
  /// store. If it expires, the status reports no conflict.
  private static final Duration CONFLICT_TIMEOUT = Duration.ofMillis(800);

  void serve(Server server) {
    server.serve(GroupApi.STATUS, _ -> status());
    server.serve(GroupApi.TRANSFER, this::transfer);
    server.serve(GroupApi.CHANGE_VOTERS, this::change);
  }

  /// Returns the Raft group of the node's replicated store.
  ///
  /// @throws RequestRefused if the node has no replicated store
  public ReplicaGroup group() throws RequestRefused {
    return store
        .group()
        .orElseThrow(
            () ->
                new RequestRefused(
                    409,
                    store.sharesKeyValues()
                        ? "the agents have no replicated store: the keys are in "
                            + store.coordinator()
                        : context.name()
                            + " has no replicated store: it was started without voters"));
  }

  /// Returns the replica's status, with members' names in place of ids where they are known.
  public GroupStatus status() throws RequestRefused, InterruptedException {
    ReplicaGroup group = group();
    GroupAnswer.Status status = await(group.status());
    GroupAnswer.Usage usage = await(group.usage());
    RaftStatus raft = status.raft();
    VotersReport report = await(context.ask(new VotersReport.Ask()));
    Map<NodeId, String> names = names(report);
    Map<NodeId, Long> snapshotBytesSent = await(context.ask(new AskTransfers()));
    NodeId leader = raft.leader();
    List<NodeId> voters = raft.configuration().all();
    List<NodeId> missing =
        report.missing().stream().map(Voter::id).filter(voters::contains).toList();
    return new GroupStatus(
        store.origin(),
        raft.role().label(),
        raft.term(),
        leader == null ? null : name(names, leader),
        raft.lastIndex(),
        raft.durable(),
        raft.commit(),
        status.state(),
        raft.boundary(),
        status.checkpoint(),
        store.storageEngine(),
        voters.stream().map(id -> name(names, id)).toList(),
        voters.stream().map(NodeId::toString).toList(),
        raft.followers().stream()
            .map(each -> follower(each, raft, names, missing, snapshotBytesSent))
            .toList(),
        count(),
        status.bytes(),
        usage.heldBytes(),
        usage.heldBytesMax(),
        Json.orNull(status.notes()),
        Json.orNull(
            context
                .ask(new Founding.AskConflict(), CONFLICT_TIMEOUT)
                .exceptionally(_ -> "")
                .join()),
        Json.orNull(status.failing()),
        Json.orNull(status.stopped()),
        !status.stopped().isEmpty() && failure().code() == ErrorCode.STORE_FULL,
        store.usesUpstream() ? upstream() : null,
        report.risks(),
        missing.stream().map(NodeId::toString).toList());
  }

  private String upstream() throws RequestRefused {
    return await(context.ask(new Upstream.Ask()))
        .map(Member::name)
        .orElseThrow(
            () ->
                new RequestRefused(
                    503,
                    ErrorCode.UNAVAILABLE,
                    "this member has just lost the replica that it used: try again"));
  }

  private Refusal failure() throws RequestRefused {
    return await(
            store.homeReplica().request(new GroupRequest.AskFailure(), GroupAnswer.Failure.class))
        .why();
  }

  private static Follower follower(
      RaftStatus.Follower follower,
      RaftStatus raft,
      Map<NodeId, String> names,
      List<NodeId> missing,
      Map<NodeId, Long> snapshotBytesSent) {
    // A follower's lag is unknown before its first response, and after it has left the cluster.
    boolean known =
        follower.match() > 0
            && !missing.contains(follower.id())
            && names.containsKey(follower.id());
    return new Follower(
        name(names, follower.id()),
        follower.id().toString(),
        follower.votes(),
        follower.mode(),
        follower.match(),
        known ? raft.lastIndex() - follower.match() : null,
        follower.heardAgoNanos() / 1_000_000,
        snapshotBytesSent.getOrDefault(follower.id(), 0L));
  }

  private @Nullable Long count() throws InterruptedException {
    try {
      return store.usesUpstream() ? null : store.homeKeys().count();
    } catch (IOException _) {
      return null; // The replica is opening or has stopped.
    }
  }

  /// Returns once the voter leads.
  public GroupApi.Transferred transfer(GroupApi.Transfer request) throws RequestRefused {
    await(group().transferLeadership(member(request.to())));
    return new GroupApi.Transferred(store.origin(), request.to());
  }

  private GroupApi.Voters change(GroupApi.ChangeVoters request) throws RequestRefused {
    Group group = group();
    List<Voter> missing = List.of();
    if (!request.takeOver()) {
      addAndRemove(group, request);
    } else if (request.add().isEmpty() && request.remove().isEmpty()) {
      missing = await(context.ask(new VotersReport.Ask())).missing();
      await(group.takeOver());
    } else {
      throw new RequestRefused(400, "a takeover chooses the voters itself: change them afterwards");
    }
    return new GroupApi.Voters(
        store.origin(),
        voters(group).stream().map(NodeId::toString).toList(),
        missing.stream().map(Voter::label).toList());
  }

  private void addAndRemove(Group group, GroupApi.ChangeVoters request) throws RequestRefused {
    Map<NodeId, String> names = names(await(context.ask(new VotersReport.Ask())));
    List<NodeId> voters = voters(group);
    List<NodeId> joining = new ArrayList<>();
    for (String each : request.add()) {
      joining.add(member(each));
    }
    List<NodeId> leaving = new ArrayList<>();
    for (String each : request.remove()) {
      NodeId id = NodeId.parse(each);
      // A name also stands for a member that may inherit the vote while this change is on its way.
      List<NodeId> meant =
          id != null
              ? List.of(id)
              : names.keySet().stream().filter(it -> each.equals(names.get(it))).toList();
      // An old id may have been replaced already, by the member that this change adds.
      boolean replaced = id != null && !joining.isEmpty() && voters.containsAll(joining);
      if (!replaced && meant.stream().noneMatch(voters::contains)) {
        throw new RequestRefused(
            404, "\"%s\" is not a voter: `dcore voters` lists them".formatted(each));
      }
      leaving.addAll(meant);
    }
    await(group.changeVoters(joining, leaving));
  }

  private static List<NodeId> voters(Group group) throws RequestRefused {
    return await(group.status()).raft().configuration().all();
  }

  private NodeId member(String nameOrId) throws RequestRefused {
    return uniqueMember(nameOrId, context.members(), context.name());
  }

  /// Resolves a member's name or ID. A name can be ambiguous: a lost machine and its replacement
  /// have the same name until the lost machine is declared dead.
  static NodeId uniqueMember(String nameOrId, List<Member> members, String self)
      throws RequestRefused {
    List<NodeId> found =
        members.stream()
            .filter(each -> nameOrId.equals(each.name()) || nameOrId.equals(each.id().toString()))
            .map(Member::id)
            .toList();
    if (found.isEmpty()) {
      throw new RequestRefused(404, self + " does not know a member \"" + nameOrId + "\"");
    }
    if (found.size() > 1) {
      throw new RequestRefused(
          409,
          "%s knows several members named \"%s\": try again when the replaced member is declared dead, or use one of the ids %s"
              .formatted(self, nameOrId, found));
    }
    return found.getFirst();
  }

  /// Returns the names of the members, and of the voters that are no longer listed as members.
  private Map<NodeId, String> names(VotersReport report) {
    Map<NodeId, String> names = new TreeMap<>();
    report.voters().forEach(voter -> names.put(voter.id(), voter.label()));
    for (Member member : context.members()) {
      names.put(member.id(), member.name());
    }
    return names;
  }

  private static String name(Map<NodeId, String> names, NodeId id) {
    return names.getOrDefault(id, id.toString());
  }
}
