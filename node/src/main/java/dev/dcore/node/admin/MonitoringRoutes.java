package dev.dcore.node.admin;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.node.Node;
import dev.dcore.node.monitoring.AgentMetrics;
import dev.dcore.node.monitoring.Health;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Routes for what collects metrics, and for what starts and watches agents.
final class MonitoringRoutes {
  MonitoringRoutes(Node node, Routes routes) {
    routes.get("/metrics", List.of(), request -> metrics(routes.metrics(), request)).isOpenHere();
    routes.get("/health/live", List.of(), _ -> answer(Health.live(node))).isOpenHere();
    routes.get("/health/ready", List.of(), _ -> answer(Health.ready(node))).isOpenHere();
    routes.get("/health/startup", List.of(), _ -> answer(Health.started(node))).isOpenHere();
  }

  private static Answer metrics(AgentMetrics metrics, Request request) {
    String accepted = request.header("Accept");
    String type =
        accepted != null && accepted.contains("application/openmetrics-text")
            ? AgentMetrics.OPEN_METRICS
            : AgentMetrics.TEXT;
    return Answer.of(200, type, metrics.scrape(type).getBytes(StandardCharsets.UTF_8));
  }

  private static Answer answer(Health health) {
    JsonObject answer = new JsonObject().with("ok", health.ok()).with("reasons", health.reasons());
    return health.ok()
        ? Routes.json(200, answer)
        : Routes.json(503, answer.with("error", String.join("; ", health.reasons())));
  }
}
