package dev.dcore.node.admin;

import static dev.dcore.node.admin.Routes.await;
import static dev.dcore.node.admin.Routes.begun;
import static dev.dcore.node.admin.Routes.json;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.stable.StableMember;
import dev.dcore.kernel.cluster.stable.StableView;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Explanation;
import dev.dcore.node.Node;
import dev.dcore.node.NodeHealth;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

/// Routes about the members of the cluster, and about the node as one of them.
final class MemberRoutes {
  private final Node node;
  private final AgentFacts facts;

  MemberRoutes(Node node, Routes routes) {
    this.node = node;
    this.facts = routes.facts();
    routes.get("/v1/status", List.of(), _ -> json(status()));
    routes.get("/v1/members", List.of(), _ -> json(MemberJson.list(node.members())));
    routes.get("/v1/stable-view", List.of(), _ -> json(stableView()));
    routes.get("/v1/explain", List.of("member"), request -> json(explain(request.text("member"))));
    routes.get(
        "/v1/events", List.of(), _ -> routes.stream(node::events, _ -> List.of(), MemberJson::of));
    routes.post("/v1/join", List.of("member"), request -> begun(join(request.text("member"))));
    routes.post("/v1/drain", List.of("on"), request -> json(drain(node, request.text("on"))));
    routes.post(
        "/v1/force-leave", List.of("member"), request -> json(forceLeave(request.text("member"))));
    routes.post("/v1/leave", List.of(), _ -> leave()).answersWhileLeaving();
  }

  private JsonObject status() {
    List<Member> members = node.members();
    Member self = members.getFirst();
    JsonObject json =
        facts
            .json()
            .with("id", self.id().toString())
            .with("phase", MemberJson.lower(node.phase()))
            .withText("phaseDetail", node.phaseDetail())
            .with("incarnation", self.incarnation())
            .with("alive", members.stream().filter(Member::alive).count())
            .with("protocol", node.protocol());
    String rejection = node.credentials().flatMap(_ -> node.security().rejection()).orElse(null);
    if (rejection != null) {
      json = json.with("rejection", rejection);
    }
    if (!node.refused().isEmpty()) {
      json = json.with("refused", node.refused());
    }
    try {
      NodeHealth health = node.health().join();
      return json.with("viewAgreement", health.viewAgreement())
          .with("localHealth", health.localHealth());
    } catch (CompletionException _) {
      return json.with("viewAgreement", null).with("localHealth", null); // The node is stopping.
    }
  }

  private JsonObject stableView() throws RequestRefused {
    StableView view =
        node.cluster()
            .stableView()
            .orElseThrow(() -> new RequestRefused(404, node.name() + " has no stable view yet"));
    return stableView(view, node.members());
  }

  /// Name, address and state of a member are null where the node's weak view does not know it.
  ///
  /// @param known the weak view, which begins with the node itself
  static JsonObject stableView(StableView view, List<Member> known) {
    Member self = known.getFirst();
    List<JsonObject> members = new ArrayList<>();
    for (StableMember each : view.members()) {
      Member member =
          known.stream().filter(one -> one.id().equals(each.id())).findFirst().orElse(null);
      members.add(
          new JsonObject()
              .with("name", member == null ? null : member.name())
              .with("id", each.id().toString())
              .with("boot", each.boot())
              .with("since", each.since())
              .with("address", member == null ? null : member.address().toString())
              .with("state", member == null ? null : member.state().label()));
    }
    return new JsonObject()
        .with("lineage", Long.toHexString(view.lineage()))
        .with("number", view.number())
        .with("member", view.contains(self.id(), Incarnation.boot(self.incarnation())))
        .with("members", members);
  }

  private JsonObject explain(String member) throws RequestRefused {
    return explanation(await(node.explain(member)).orElseThrow(() -> unknown(node, member)));
  }

  /// `accuser` is null where no member accuses, `accuserSteps` where its record is not known or is
  /// `steps`.
  static JsonObject explanation(Explanation explanation) {
    List<Explanation.Step> accuserSteps = explanation.accuserSteps();
    return new JsonObject()
        .with("member", explanation.member())
        .with("id", explanation.id())
        .with("state", explanation.state().label())
        .with("incarnation", explanation.incarnation())
        .with("observer", explanation.observer())
        .with("observedAt", explanation.observedAt().toString())
        .with("steps", steps(explanation.own()))
        .withText("accuser", explanation.accuser())
        .with("confirmedBy", explanation.confirmedBy())
        .with("accuserSteps", accuserSteps == null ? null : steps(accuserSteps))
        .withText("note", explanation.note());
  }

  private static List<JsonObject> steps(List<Explanation.Step> steps) {
    return steps.stream()
        .map(
            step ->
                new JsonObject()
                    .with("at", step.at().toString())
                    .with("kind", step.kind())
                    .with("via", step.via())
                    .with("detail", step.detail()))
        .toList();
  }

  private JsonObject join(String member) throws RequestRefused {
    try {
      List<Address> asked = node.join(member);
      return new JsonObject().with("name", node.name()).withEach("asked", asked, Address::toString);
    } catch (IllegalArgumentException e) {
      throw new RequestRefused(400, String.valueOf(e.getMessage()));
    } catch (UnknownHostException _) {
      throw new RequestRefused(409, "the host of \"" + member + "\" cannot be resolved");
    }
  }

  static JsonObject drain(Node node, String on) throws RequestRefused {
    if (!on.equals("true") && !on.equals("false")) {
      throw new RequestRefused(400, "the parameter on must be true or false");
    }
    Phase wanted = on.equals("true") ? Phase.DRAINING : Phase.UP;
    Phase phase = await(node.drain(wanted == Phase.DRAINING));
    if (phase != wanted) {
      throw new RequestRefused(
          409,
          node.name()
              + " is "
              + MemberJson.lower(phase)
              + ": only a node that is up can start draining, and only a draining node can go "
              + "back to up");
    }
    return new JsonObject().with("name", node.name()).with("phase", MemberJson.lower(phase));
  }

  private JsonObject forceLeave(String member) throws RequestRefused {
    if (member.equals(node.name())) {
      throw new RequestRefused(409, member + " cannot mark itself as left: use leave");
    }
    Member before = await(node.forceLeave(member)).orElseThrow(() -> unknown(node, member));
    return new JsonObject()
        .with("member", MemberJson.of(before))
        .with("before", before.state().label());
  }

  private Answer leave() {
    // Only after the answer: what ends the process waits for this.
    return begun(new JsonObject().with("leaving", node.name()))
        .then(
            () -> {
              var _ = node.leave();
            });
  }

  static RequestRefused unknown(Node node, String member) {
    return new RequestRefused(404, node.name() + " does not know a member \"" + member + "\"");
  }
}
