package dev.dcore.node.admin;

import static dev.dcore.node.admin.Routes.await;
import static dev.dcore.node.admin.Routes.json;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.runtime.AskTransfers;
import dev.dcore.kernel.runtime.GroupAnswer;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.monitoring.Health;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Routes about the node's replica of the replicated store, and about its voters.
final class GroupRoutes {
  private final Node node;

  GroupRoutes(Node node, Routes routes) {
    this.node = node;
    routes.get("/v1/group", List.of(), _ -> json(status(node)));
    routes.post("/v1/group/transfer", List.of("to"), this::transfer);
    routes.post("/v1/group/voters", List.of("add", "remove"), this::change).needs(Role.ADMINISTER);
  }

  static Group group(Node node) throws RequestRefused {
    return node.group()
        .orElseThrow(
            () ->
                new RequestRefused(
                    409,
                    node.sharesKeyValues()
                        ? "the agents keep no store: " + node.coordinator() + " does"
                        : node.name() + " has no replicated store: it was started without voters"));
  }

  /// The beginning of an answer about the store, replicated or not.
  static JsonObject named(Node node) {
    JsonObject named = new JsonObject().with("name", node.name());
    return node.sharesKeyValues() ? named.with("replicated", true) : named;
  }

  /// Nodes are named where their names are known.
  static JsonObject status(Node node) throws RequestRefused, InterruptedException {
    Group group = group(node);
    GroupAnswer.Status status = await(group.status());
    GroupAnswer.Usage usage = await(group.usage());
    RaftStatus raft = status.raft();
    Map<NodeId, String> names = names(node);
    Map<NodeId, Long> sent = await(node.ask(new AskTransfers()));
    NodeId leader = raft.leader();
    List<NodeId> voters = raft.configuration().all();
    return named(node)
        .with("role", raft.role().label())
        .with("term", raft.term())
        .with("leader", leader == null ? null : name(names, leader))
        .with("lastIndex", raft.lastIndex())
        .with("durable", raft.durable())
        .with("commit", raft.commit())
        .with("applied", status.state())
        .with("boundary", raft.boundary())
        .with("checkpoint", status.checkpoint())
        .with("state", node.state())
        .withEach("voters", voters, id -> name(names, id))
        .withEach("voterIds", voters, NodeId::toString)
        .withEach(
            "followers",
            raft.followers(),
            each -> follower(each, raft, names).with("sentBytes", sent.getOrDefault(each.id(), 0L)))
        .with("keys", count(group))
        .with("bytes", status.bytes())
        .with("heldBytes", usage.heldBytes())
        .with("heldBytesMax", usage.heldBytesMax())
        .withText("notes", status.notes())
        .withText("conflict", String.join("; ", Health.oneStore(node).reasons()))
        .withText("failing", status.failing())
        .withText("stopped", status.stopped());
  }

  private static JsonObject follower(
      RaftStatus.Follower follower, RaftStatus raft, Map<NodeId, String> names) {
    // The end of its log is not known before it has answered the first time, nor when it is gone.
    boolean known = follower.match() > 0 && names.containsKey(follower.id());
    return new JsonObject()
        .with("name", name(names, follower.id()))
        .with("id", follower.id().toString())
        .with("votes", follower.votes())
        .with("mode", follower.mode())
        .with("match", follower.match())
        .with("lag", known ? raft.lastIndex() - follower.match() : null)
        .with("heardMillis", follower.heardAgoNanos() / 1_000_000);
  }

  private static @Nullable Long count(Group group) throws InterruptedException {
    try {
      return group.keyValues().count();
    } catch (IOException _) {
      return null; // The replica opens, or is stopped.
    }
  }

  private Answer transfer(Request request) throws RequestRefused {
    Group group = group(node);
    String to = request.text("to");
    await(group.transferLeadership(member(to)));
    return Routes.begun(named(node).with("to", to));
  }

  /// Changes the voters in one step. `add` has names or ids of members, and `remove` those of
  /// voters, which need not be members any more.
  private Answer change(Request request) throws RequestRefused {
    Group group = group(node);
    List<String> add = request.texts("add");
    List<String> remove = request.texts("remove");
    Map<NodeId, String> names = names(node);
    List<NodeId> leaving = new ArrayList<>();
    for (String each : remove) {
      leaving.add(
          voters(group).stream()
              .filter(id -> each.equals(id.toString()) || each.equals(names.get(id)))
              .findFirst()
              .orElseThrow(() -> new RequestRefused(404, "\"" + each + "\" is not a voter")));
    }
    List<NodeId> joining = new ArrayList<>();
    for (String each : add) {
      joining.add(member(each));
    }
    await(group.changeVoters(joining, leaving));
    return json(named(node).withEach("voterIds", voters(group), NodeId::toString));
  }

  private static List<NodeId> voters(Group group) throws RequestRefused {
    return await(group.status()).raft().configuration().all();
  }

  private NodeId member(String nameOrId) throws RequestRefused {
    return node.members().stream()
        .filter(each -> nameOrId.equals(each.name()) || nameOrId.equals(each.id().toString()))
        .findFirst()
        .orElseThrow(() -> MemberRoutes.unknown(node, nameOrId))
        .id();
  }

  private static Map<NodeId, String> names(Node node) {
    Map<NodeId, String> names = new TreeMap<>();
    for (Member member : node.members()) {
      names.put(member.id(), member.name());
    }
    return names;
  }

  private static String name(Map<NodeId, String> names, NodeId id) {
    return names.getOrDefault(id, id.toString());
  }
}
