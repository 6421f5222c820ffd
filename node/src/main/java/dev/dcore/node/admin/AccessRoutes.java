package dev.dcore.node.admin;

import static dev.dcore.node.admin.Routes.json;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// Routes about the tokens that open this API on all agents.
final class AccessRoutes {
  private static final Duration LASTS_MAX = Duration.ofDays(3_650);

  private final Access access;

  AccessRoutes(Access access, Routes routes) {
    this.access = access;
    routes.get("/v1/access", List.of(), _ -> json(list())).needs(Role.ADMINISTER);
    routes
        .post("/v1/access", List.of("name", "role", "expires"), request -> json(grant(request)))
        .needs(Role.ADMINISTER);
    routes.delete("/v1/access", List.of("name"), this::revoke).needs(Role.ADMINISTER);
    routes
        .get(AgentProof.PATH, List.of("challenge"), request -> prove(routes.facts(), request))
        .needsNoToken();
  }

  private static Answer prove(AgentFacts facts, Request request) throws RequestRefused {
    return json(AgentProof.answer(facts, request.text("challenge")));
  }

  private JsonObject list() throws RequestRefused {
    return new JsonObject().withEach("access", access.grants(), AccessRoutes::described);
  }

  /// `ends` is null for a token that does not expire.
  private static JsonObject described(Access.Grant grant) {
    Instant ends = grant.ends();
    return new JsonObject()
        .with("name", grant.name())
        .with("role", grant.role().toString())
        .with("ends", ends == null ? null : ends.toString());
  }

  private JsonObject grant(Request request) throws RequestRefused {
    String name = request.text("name");
    String role = request.text("role");
    String refusal = "expires must be a number of milliseconds, at most ten years";
    long millis = request.numberOr("expires", 0, 1, LASTS_MAX.toMillis(), refusal);
    Instant ends =
        millis == 0 ? null : Instant.now().plusMillis(millis).truncatedTo(ChronoUnit.MILLIS);
    String token = Access.GRANTED + AdminServer.randomToken();
    Access.Grant grant =
        Routes.legal(() -> new Access.Grant(name, Role.parse(role), Access.hash(token), ends));
    access.add(grant);
    return described(grant).with("token", token);
  }

  private Answer revoke(Request request) throws RequestRefused {
    String name = request.text("name");
    access.remove(name);
    return json(new JsonObject().with("revoked", name));
  }
}
