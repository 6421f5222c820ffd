package dev.dcore.node.internal.assembly.server;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.internal.base.NodeHealth;
import dev.dcore.node.internal.base.metrics.AgentMetrics;
import dev.dcore.node.internal.base.metrics.Health;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.AgentStatus;
import dev.dcore.node.internal.members.MembersApi.Leaving;
import dev.dcore.node.internal.store.StoreFeature;
import dev.dcore.node.internal.store.gossip.GossipStore;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/// Serves the admin API's endpoints for the node as a whole: status, health probes, metrics, and
/// leaving the cluster. Endpoints that belong to a specific feature are served elsewhere.
final class NodeRoutes {
  private final Node node;
  private final List<Feature> features;

  NodeRoutes(Node node, List<Feature> features) {
    this.node = node;
    this.features = features;
  }

  void serve(RouteTable routes) {
    Server members = routes.server("members");
    members.serve(MembersApi.STATUS, _ -> status(routes.facts()));
    members.respond(MembersApi.LEAVE, (_, _) -> leave());
    Server diagnostics = routes.server("diagnostics");
    diagnostics.respond(DiagnosticsApi.METRICS, (_, request) -> metrics(routes.metrics(), request));
    Probe.serve(diagnostics, DiagnosticsApi.LIVE, () -> Health.live(node).reasons());
    Probe.serve(diagnostics, DiagnosticsApi.READY, () -> Health.ready(node).reasons());
    Probe.serve(diagnostics, DiagnosticsApi.STARTUP, this::whyNotStarted);
    routes.local.add(DiagnosticsApi.READY, _ -> requireReady());
  }

  private DiagnosticsApi.HealthInfo requireReady() throws RequestRefused {
    List<String> reasons = Health.ready(node).reasons();
    if (!reasons.isEmpty()) {
      throw new RequestRefused(503, String.join("; ", reasons));
    }
    return new DiagnosticsApi.HealthInfo(true, reasons, null, null);
  }

  /// Returns the reasons why the startup probe fails. The probe passes even if the node has not
  /// joined a cluster yet. Otherwise a supervisor would keep restarting an agent that is only
  /// waiting for other members.
  private List<String> whyNotStarted() {
    return (node.phase() == Phase.STARTING ? Health.started(node) : Health.live(node)).reasons();
  }

  private AgentStatus status(AgentFacts facts) {
    List<Member> members = node.members();
    Member self = members.getFirst();
    // Empty if the node is stopping.
    Optional<NodeHealth> health =
        node.health().thenApply(Optional::of).exceptionally(_ -> Optional.empty()).join();
    Optional<GossipStore> gossip = StoreFeature.gossipOf(features);
    return new AgentStatus(
        facts,
        self.id().toString(),
        MembersApi.label(node.phase()),
        Json.orNull(node.phaseDetail()),
        self.incarnation(),
        members.stream().filter(Member::alive).count(),
        node.protocol(),
        node.credentials().flatMap(_ -> node.security().rejection()).orElse(null),
        node.refused(),
        health.map(NodeHealth::viewAgreement).orElse(null),
        health.map(NodeHealth::localHealth).orElse(null),
        gossip.filter(GossipStore::isCutOff).map(_ -> true).orElse(null),
        gossip.filter(GossipStore::isStale).map(_ -> true).orElse(null));
  }

  private Answer leave() {
    // Leave only after the response is sent, because the process exits once the node has left.
    return MembersApi.LEAVE
        .answer(new Leaving(node.name()))
        .then(
            () -> {
              var _ = node.leave();
            });
  }

  private static Answer metrics(AgentMetrics metrics, Request request) {
    String accepted = request.header("Accept");
    String type =
        accepted != null && accepted.contains("application/openmetrics-text")
            ? AgentMetrics.OPEN_METRICS
            : AgentMetrics.TEXT;
    return Answer.of(200, type, metrics.scrape(type).getBytes(StandardCharsets.UTF_8));
  }
}
