package dev.dcore.node.admin;

import static dev.dcore.node.admin.Routes.await;
import static dev.dcore.node.admin.Routes.json;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.cluster.topology.Zone;
import dev.dcore.kernel.consensus.Quorum;
import dev.dcore.kernel.consensus.QuorumPolicy;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import java.util.ArrayList;
import java.util.List;

/// Routes about what a write needs beside a majority, and what the store survives.
final class QuorumRoutes {
  private final Node node;

  QuorumRoutes(Node node, Routes routes) {
    this.node = node;
    routes.get("/v1/quorum", List.of("lose"), request -> json(show(request.texts("lose"))));
    routes.post("/v1/quorum", List.of("policy", "force"), this::set).needs(Role.ADMINISTER);
  }

  private Group group() throws RequestRefused {
    if (node.group().isEmpty() && node.sharesKeyValues()) {
      throw new RequestRefused(
          409,
          "the policy is that of the nodes' own store, and "
              + node.coordinator()
              + " keeps the keys here: its own servers decide what a write needs");
    }
    return GroupRoutes.group(node);
  }

  /// @param lose names and tags of voters that are taken as lost
  private JsonObject show(List<String> lose) throws RequestRefused {
    Group group = group();
    RaftStatus raft = await(group.status()).raft();
    Quorum now = await(group.quorum());
    Quorum then = lose.isEmpty() ? now : Routes.legal(() -> now.without(lose));
    boolean led = !lose.isEmpty() || raft.leader() != null;
    String obstacle = led || !then.writes() ? then.obstacle() : "no voter leads yet";
    List<String> survives = new ArrayList<>();
    List<String> fails = new ArrayList<>();
    then.losses().forEach((loss, goesOn) -> (goesOn ? survives : fails).add(loss));
    List<String> lost = new ArrayList<>();
    for (int i = 0; i < now.voters().size(); i++) {
      if (now.voters().get(i).alive() && !then.voters().get(i).alive()) {
        lost.add(now.voters().get(i).name());
      }
    }
    return GroupRoutes.named(node)
        .with("leader", raft.leader() == null ? null : name(now, raft.leader()))
        .with("policy", now.policy().toString())
        .with("writes", obstacle.isEmpty())
        .with("why", obstacle.isEmpty() ? reason(then) : obstacle)
        .with("lost", lost)
        .with("survives", survives)
        .with("stopsWithout", fails)
        .withEach("voters", then.voters(), QuorumRoutes::voter);
  }

  private static String reason(Quorum quorum) {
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

  private static JsonObject voter(Quorum.Voter voter) {
    return new JsonObject()
        .with("name", voter.name())
        .with("id", voter.id().toString())
        .with("alive", voter.alive())
        .withText("zone", Zone.of(voter.tags()))
        .withText("role", QuorumPolicy.roleOf(voter.tags()))
        .with("weight", QuorumPolicy.weightOf(voter.tags()));
  }

  private Answer set(Request request) throws RequestRefused {
    String text = request.text("policy");
    boolean force = "true".equals(request.textOrNull("force"));
    Group group = group();
    QuorumPolicy policy = Routes.legal(() -> QuorumPolicy.parse(text));
    await(group.setPolicy(policy, force));
    return json(show(List.of()));
  }
}
