package dev.dcore.node.internal.coordination.catalogue;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Catalogue;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.coordination.Sessions;
import dev.dcore.node.internal.coordination.catalogue.CatalogueApi.InstanceInfo;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.endpoints.Server;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// Implements the endpoints of [CatalogueApi], which register, list and remove service instances.
record CatalogueRoutes(Sessions sessions, CatalogueFeature feature) {
  /// The value of the `replicated` field in responses, which is always true.
  private static final boolean REPLICATED = true;

  void serve(Server server) {
    server.serve(CatalogueApi.SERVICES, _ -> services());
    server.serve(CatalogueApi.INSTANCES, this::instances);
    server.serve(CatalogueApi.REGISTER, this::register);
    server.serve(CatalogueApi.REMOVE, this::remove);
  }

  private CatalogueApi.Services services() throws KvStoreFailed, InterruptedException {
    Catalogue catalogue = feature.loadedCatalogue();
    return new CatalogueApi.Services(
        sessions.name(),
        REPLICATED,
        catalogue.services().stream()
            .filter(each -> Pass.current().mayRead(Kind.SERVICES, each))
            .map(each -> summary(each, catalogue.instances(each)))
            .toList());
  }

  private static CatalogueApi.Summary summary(String service, List<Instance> instances) {
    return new CatalogueApi.Summary(
        service,
        instances.size(),
        instances.stream().filter(Instance::healthy).count(),
        instances.stream().flatMap(each -> each.tags().stream()).distinct().sorted().toList());
  }

  private CatalogueApi.Instances instances(CatalogueApi.Find request)
      throws KvStoreFailed, RequestRefused, InterruptedException {
    String service = Registration.service(request.service());
    Boolean healthy = request.healthy();
    List<Instance> instances = feature.loadedCatalogue().instances(service);
    if (instances.isEmpty()) {
      throw serviceNotFound(service);
    }
    return new CatalogueApi.Instances(
        sessions.name(),
        REPLICATED,
        service,
        instances.stream()
            .filter(each -> healthy == null || each.healthy() == healthy)
            .map(CatalogueRoutes::info)
            .toList());
  }

  private static RequestRefused serviceNotFound(String service) {
    return new RequestRefused(404, "there is no service " + service);
  }

  private static InstanceInfo info(Instance instance) {
    Registration registration = instance.registration();
    return new InstanceInfo(
        instance.address().toString(),
        instance.address().host(),
        instance.address().port(),
        instance.healthy(),
        Json.orNull(instance.health().detail()),
        instance.tags(),
        registration.agent(),
        Json.orNull(registration.check()),
        Duration.ofNanos(registration.intervalNanos()));
  }

  private CatalogueApi.Registered register(CatalogueApi.Register request)
      throws KvStoreFailed, RequestRefused, InterruptedException {
    String check = Objects.requireNonNullElse(request.check(), "");
    if (Registration.PROGRAM.equalsIgnoreCase(check)) {
      throw new RequestRefused(400, "a program check can be registered only through the Java API");
    }
    Catalogue catalogue = Server.beforeWriting(feature::catalogue);
    String host = request.address();
    Instance registered =
        host == null
            ? catalogue.register(
                request.service(), request.port(), request.tags(), check, request.interval())
            : catalogue.register(
                request.service(),
                new Address(host, request.port()),
                request.tags(),
                check,
                request.interval());
    return new CatalogueApi.Registered(info(registered), registered.registration().service());
  }

  private CatalogueApi.Removed remove(CatalogueApi.Remove request)
      throws KvStoreFailed, RequestRefused, InterruptedException {
    Catalogue catalogue = Server.beforeWriting(feature::catalogue);
    String service = Registration.service(request.service());
    Address id = request.id() == null ? null : ServiceRegistry.numeric(Address.parse(request.id()));
    boolean removed = id == null ? catalogue.remove(service) : catalogue.remove(service, id);
    if (!removed) {
      throw id == null
          ? serviceNotFound(service)
          : new RequestRefused(404, "the service " + service + " has no instance at " + id);
    }
    return new CatalogueApi.Removed(
        sessions.name(), REPLICATED, service, id == null ? null : id.toString());
  }
}
