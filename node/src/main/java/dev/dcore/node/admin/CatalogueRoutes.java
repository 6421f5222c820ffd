package dev.dcore.node.admin;

import static dev.dcore.node.admin.Routes.json;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Node;
import java.time.Duration;
import java.util.List;

/// Routes about the services of the cluster.
final class CatalogueRoutes {
  private static final String SERVICES = "/v1/services";
  private static final int PORT_MAX = 65_535;

  private final Node node;

  CatalogueRoutes(Node node, Routes routes) {
    this.node = node;
    routes.get(SERVICES, List.of(), _ -> answer(this::services));
    routes.get(
        SERVICES + "/", List.of("healthy"), request -> answer(all -> instances(all, request)));
    routes.post(
        SERVICES + "/",
        List.of("port", "address", "check", "interval", "tag"),
        request -> answer(all -> register(all, request)));
    routes.delete(SERVICES + "/", List.of("id"), request -> answer(all -> remove(all, request)));
  }

  private interface Call {
    JsonObject run(Catalogue catalogue) throws KvStoreFailed, RequestRefused, InterruptedException;
  }

  private Answer answer(Call call) throws RequestRefused, InterruptedException {
    try {
      return json(call.run(node.catalogue()));
    } catch (KvStoreFailed e) {
      throw Routes.failed(e, e.indeterminate());
    } catch (IllegalArgumentException e) {
      throw new RequestRefused(400, String.valueOf(e.getMessage()));
    } catch (IllegalStateException e) {
      throw new RequestRefused(503, String.valueOf(e.getMessage()));
    }
  }

  private static String service(Request request) {
    return Registration.service(request.path().substring(SERVICES.length() + 1));
  }

  private JsonObject services(Catalogue catalogue) {
    return GroupRoutes.named(node)
        .withEach(
            "services", catalogue.services(), each -> summary(each, catalogue.instances(each)));
  }

  private static JsonObject summary(String service, List<Instance> instances) {
    return new JsonObject()
        .with("service", service)
        .with("instances", instances.size())
        .with("healthy", instances.stream().filter(Instance::healthy).count())
        .with(
            "tags",
            instances.stream().flatMap(each -> each.tags().stream()).distinct().sorted().toList());
  }

  private JsonObject instances(Catalogue catalogue, Request request) throws RequestRefused {
    String service = service(request);
    String healthy = request.textOrNull("healthy");
    if (healthy != null && !healthy.equals("true") && !healthy.equals("false")) {
      throw new RequestRefused(400, "healthy must be true or false");
    }
    List<Instance> all = catalogue.instances(service);
    if (all.isEmpty()) {
      throw unknown(service);
    }
    return GroupRoutes.named(node)
        .with("service", service)
        .with(
            "instances",
            all.stream()
                .filter(each -> healthy == null || each.healthy() == healthy.equals("true"))
                .map(CatalogueRoutes::instance)
                .toList());
  }

  private static RequestRefused unknown(String service) {
    return new RequestRefused(404, "there is no service " + service);
  }

  private static JsonObject instance(Instance instance) {
    Registration registration = instance.registration();
    return new JsonObject()
        .with("id", instance.address().toString())
        .with("address", instance.address().host())
        .with("port", instance.address().port())
        .with("healthy", instance.healthy())
        .withText("detail", instance.health().detail())
        .with("tags", instance.tags())
        .with("agent", registration.agent())
        .withText("check", registration.check())
        .with("intervalMillis", registration.intervalNanos() / 1_000_000);
  }

  private JsonObject register(Catalogue catalogue, Request request)
      throws KvStoreFailed, RequestRefused, InterruptedException {
    int port = (int) request.number("port", 1, PORT_MAX, "port must be 1 to " + PORT_MAX);
    String host = request.textOrNull("address");
    String check = request.textOr("check", "");
    if (Registration.PROGRAM.equalsIgnoreCase(check)) {
      throw new RequestRefused(400, "a program registers its own function, by the API of a node");
    }
    Duration interval = QueueRoutes.millis(request, "interval", 1, Catalogue.INTERVAL.toMillis());
    String service = service(request);
    List<String> tags = request.texts("tag");
    Instance registered =
        host == null
            ? catalogue.register(service, port, tags, check, interval)
            : catalogue.register(service, new Address(host, port), tags, check, interval);
    return instance(registered).with("service", registered.registration().service());
  }

  private JsonObject remove(Catalogue catalogue, Request request)
      throws KvStoreFailed, RequestRefused, InterruptedException {
    String service = service(request);
    String typed = request.textOrNull("id");
    Address id = typed == null ? null : Catalogue.numeric(Address.parse(typed));
    boolean removed = id == null ? catalogue.remove(service) : catalogue.remove(service, id);
    if (!removed) {
      throw id == null
          ? unknown(service)
          : new RequestRefused(404, "the service " + service + " has no instance at " + id);
    }
    return GroupRoutes.named(node)
        .with("service", service)
        .withText("id", id == null ? "" : id.toString());
  }
}
