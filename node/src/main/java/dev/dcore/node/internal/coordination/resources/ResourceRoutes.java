package dev.dcore.node.internal.coordination.resources;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.resources.ResourceType;
import dev.dcore.node.ResourceView;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.internal.base.Names;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.coordination.Sessions;
import dev.dcore.node.internal.coordination.resources.ResourcesApi.ResourceInfo;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.endpoints.Server;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The HTTP handlers for the endpoints of [ResourcesApi], which manage resources such as shards and
/// their placement on nodes.
record ResourceRoutes(Sessions sessions, ResourcesFeature feature) {
  void serve(Server server) {
    serve(server, ResourcesApi.LIST, this::list);
    serve(
        server,
        ResourcesApi.CREATE,
        params -> info(feature.resources().create(params.name(), spec(params))));
    serve(
        server,
        ResourcesApi.MOVE,
        params -> info(feature.resources().move(params.name(), params.to())));
    serve(server, ResourcesApi.DELETE, this::delete);
    serve(server, ResourcesApi.EXPLAIN, this::explain);
    serve(server, ResourcesApi.PLAN, _ -> planned(requireFreshResources()));
    serve(server, ResourcesApi.REBALANCE, _ -> rebalance());
    serve(server, ResourcesApi.CONFIGURE, this::configure);
    serve(server, ResourcesApi.REQUEST, this::request);
  }

  private <Q, A> void serve(Server server, Endpoint<Q, A> endpoint, Server.Handler<Q, A> handler) {
    server.serve(
        endpoint,
        params -> {
          if (!sessions.isShared()) {
            throw new RequestRefused(
                409,
                "the agents share no store that could decide which one owns a resource: use the"
                    + " coordinator raft, etcd or zookeeper");
          }
          try {
            return handler.answer(params);
          } catch (KvStoreFailed e) {
            throw new RequestRefused(e.indeterminate() ? 500 : 409, e.code(), e.sentence());
          } catch (NoSuchElementException e) {
            throw new RequestRefused(404, String.valueOf(e.getMessage()));
          } catch (IllegalStateException e) {
            if (!endpoint.method().equals("GET")) {
              throw e; // The write may have happened, so do not report a refusal.
            }
            throw new RequestRefused(409, ErrorCode.UNAVAILABLE, String.valueOf(e.getMessage()));
          }
        });
  }

  /// Checks that the store is reachable, and then returns the node's `Resources` handle. Without
  /// the check, a partitioned node would serve a stale view.
  private PlacedResources requireFreshResources() throws KvStoreFailed, InterruptedException {
    PlacedResources resources = feature.resources();
    resources.requireFresh();
    return resources;
  }

  private static ResourceSpec spec(ResourcesApi.Create params) {
    return new ResourceSpec(
        params.type(),
        params.weight(),
        orEmpty(params.spread()),
        Metadata.of(Server.tags("needs", params.needs())),
        Metadata.of(Server.tags("tags", params.tags())),
        "",
        orEmpty(params.from()),
        orEmpty(params.to()));
  }

  private static String orEmpty(@Nullable String text) {
    return text == null ? "" : text;
  }

  private static ResourceInfo info(ResourceView view) {
    ResourceSpec spec = view.spec();
    return new ResourceInfo(
        view.name(),
        spec.type(),
        Json.orNull(view.owner()),
        Json.orNull(view.target()),
        view.reason(),
        view.fencingToken(),
        spec.weight(),
        Json.orNull(spec.spread()),
        spec.needs().asMap(),
        spec.tags().asMap(),
        spec.isRange() ? spec.from() : null,
        spec.isRange() ? spec.to() : null);
  }

  private ResourcesApi.Found list(ResourcesApi.Find params)
      throws KvStoreFailed, InterruptedException {
    return new ResourcesApi.Found(
        requireFreshResources().list().stream()
            .filter(view -> Pass.current().mayRead(Kind.RESOURCES, view.name()))
            .filter(view -> params.type() == null || view.spec().type().equals(params.type()))
            .map(ResourceRoutes::info)
            .toList());
  }

  private ResourcesApi.Deleted delete(ResourcesApi.Named params)
      throws KvStoreFailed, InterruptedException {
    feature.resources().delete(params.name());
    return new ResourcesApi.Deleted(params.name());
  }

  private ResourcesApi.Explained explain(ResourcesApi.Named params)
      throws KvStoreFailed, InterruptedException {
    PlacedResources resources = requireFreshResources();
    String name = params.name();
    List<ResourcesApi.Candidate> nodes =
        resources.options(name).stream()
            .map(
                option ->
                    new ResourcesApi.Candidate(
                        option.host().name(),
                        option.weight(),
                        option.host().capacity(),
                        Json.orNull(option.refusal())))
            .toList();
    ResourceView view =
        resources.find(name).orElseThrow(() -> new NoSuchElementException(name + " was deleted"));
    return new ResourcesApi.Explained(info(view), nodes);
  }

  private ResourcesApi.Moves rebalance() throws KvStoreFailed, InterruptedException {
    PlacedResources resources = feature.resources();
    ResourcesApi.Moves planned = planned(resources);
    resources.rebalance();
    return planned;
  }

  private static ResourcesApi.Moves planned(PlacedResources resources)
      throws KvStoreFailed, InterruptedException {
    return new ResourcesApi.Moves(
        resources.planned().stream()
            .map(
                move ->
                    new ResourcesApi.PlannedMove(
                        move.resource(),
                        Json.orNull(Host.nameOf(move.from())),
                        Json.orNull(Host.nameOf(move.to())),
                        move.reason()))
            .toList());
  }

  private ResourcesApi.TypeInfo configure(ResourcesApi.Configure params)
      throws KvStoreFailed, InterruptedException {
    ResourceType updatedType =
        feature
            .resources()
            .configure(
                params.type(),
                currentType ->
                    new ResourceType(
                        currentType.handled(),
                        Objects.requireNonNullElse(params.strategy(), currentType.strategy()),
                        Objects.requireNonNullElse(params.quota(), currentType.quota())));
    return new ResourcesApi.TypeInfo(params.type(), updatedType.strategy(), updatedType.quota());
  }

  private ResourcesApi.Answered request(ResourcesApi.Ask params) throws RequestRefused {
    String name = Names.require("the name of a message", params.name());
    return new ResourcesApi.Answered(
        Routes.await(feature.request(params.target(), name, params.message(), params.timeout())));
  }
}
