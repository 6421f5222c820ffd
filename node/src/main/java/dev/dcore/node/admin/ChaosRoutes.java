package dev.dcore.node.admin;

import static dev.dcore.node.admin.Routes.json;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.io.runtime.Faults;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.node.Chaos;
import dev.dcore.node.Node;
import java.time.Duration;
import java.util.List;

/// Routes about faults that people make on purpose.
final class ChaosRoutes {
  private final Node node;

  ChaosRoutes(Node node, Routes routes) {
    this.node = node;
    routes.get("/v1/chaos", List.of(), _ -> json(list()));
    routes
        .post("/v1/chaos", List.of("fault", "for", "force", "id"), request -> json(begin(request)))
        .needs(Role.ADMINISTER);
    // A node that is paused cannot leave until it is healed.
    Routes.Route heal = routes.delete("/v1/chaos", List.of("alone"), this::heal);
    heal.needs(Role.ADMINISTER);
    heal.answersWhileLeaving();
  }

  private JsonObject list() {
    Chaos chaos = node.chaos();
    return new JsonObject()
        .with("name", node.name())
        .with("enabled", chaos.enabled())
        .withEach("faults", chaos.active(), ChaosRoutes::fault);
  }

  private static JsonObject fault(Faults.Active each) {
    return new JsonObject()
        .with("id", each.id())
        .with("fault", each.fault().toString())
        .with("kind", each.fault().kind())
        .withText("victim", each.fault().victim())
        .with("forMillis", each.lasts().toMillis())
        .with("leftMillis", each.left().toMillis());
  }

  private JsonObject begin(Request request) throws RequestRefused, InterruptedException {
    String refusal = "for must be a number of milliseconds above 0";
    long millis = request.numberOr("for", Chaos.LASTS.toMillis(), 1, Long.MAX_VALUE, refusal);
    Duration lasts = Duration.ofMillis(millis);
    String id = request.textOrNull("id");
    Chaos chaos = node.chaos();
    try {
      Fault fault = Fault.parse(request.text("fault"));
      Chaos.Begun begun;
      if (id != null) {
        chaos.join(id, fault, lasts);
        begun = new Chaos.Begun(id, List.of());
      } else {
        boolean forced = "true".equals(request.textOrNull("force"));
        if (chaos.enabled() && !forced && chaos.takesMajority(fault)) {
          throw new RequestRefused(
              409,
              "the voters of the store would have no majority, so nothing could be written: add"
                  + " --force to do it all the same");
        }
        begun = chaos.begin(fault, lasts);
      }
      return new JsonObject()
          .with("id", begun.id())
          .with("fault", fault.toString())
          .with("forMillis", lasts.toMillis())
          .with("missing", begun.missing());
    } catch (IllegalArgumentException e) {
      throw new RequestRefused(400, String.valueOf(e.getMessage()));
    } catch (IllegalStateException e) {
      throw new RequestRefused(409, String.valueOf(e.getMessage()));
    }
  }

  private Answer heal(Request request) throws RequestRefused, InterruptedException {
    Chaos chaos = node.chaos();
    try {
      List<String> missing = List.of();
      if ("true".equals(request.textOrNull("alone"))) {
        chaos.healAlone();
      } else {
        missing = chaos.heal();
      }
      return json(new JsonObject().with("name", node.name()).with("missing", missing));
    } catch (IllegalStateException e) {
      throw new RequestRefused(409, String.valueOf(e.getMessage()));
    }
  }
}
