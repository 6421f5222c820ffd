package dev.dcore.node.internal.coordination.catalogue;

import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Need;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Param;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The admin API endpoints of the service catalogue. An agent answers queries from its in-memory
/// copy of the catalogue.
///
/// `needs` states the access rights that an endpoint requires. With `filtered`, the response omits
/// services that the caller may not read. With `confirmed`, the agent first asks the store whether
/// the caller's access has been revoked.
public final class CatalogueApi {
  private static final String SERVICE = "/v1/services/{service}";
  static final String AGENT = "The responding agent.";
  static final String SHARED = "Whether all agents share the same catalogue.";

  public static final Endpoint<None, Services> SERVICES =
      Endpoint.get("/v1/services", "Lists all services.")
          .returns(Services.class)
          .needs(Need.filtered(Kind.SERVICES));

  public static final Endpoint<Find, Instances> INSTANCES =
      Endpoint.get(SERVICE, "Lists the instances of a service.")
          .takes(Find.class)
          .returns(Instances.class)
          .refuses(404, "The service does not exist.")
          .needs(Need.read(Kind.SERVICES, request -> Registration.service(request.service())));

  public static final Endpoint<Register, Registered> REGISTER =
      Endpoint.post(
              SERVICE,
              "Registers an instance for this agent to health-check, and returns after "
                  + "the first check.")
          .takes(Register.class)
          .returns(Registered.class)
          .needs(
              Need.<Register>write(
                      Kind.SERVICES, request -> Registration.service(request.service()))
                  .confirmed());

  public static final Endpoint<Remove, Removed> REMOVE =
      Endpoint.delete(SERVICE, "Deregisters one instance of a service, or all of them.")
          .takes(Remove.class)
          .returns(Removed.class)
          .refuses(404, "The service or instance does not exist.")
          .needs(
              Need.<Remove>write(Kind.SERVICES, request -> Registration.service(request.service()))
                  .confirmed());

  private CatalogueApi() {}

  public record Find(
      String service,
      @Param("True for only healthy instances, false for only unhealthy ones.")
          @Nullable Boolean healthy) {}

  public record Register(
      String service,
      @Param(min = 1, max = 65_535, refusal = "port must be 1 to 65535") int port,
      @Param("The instance's host. Defaults to the agent's host.") @Nullable String address,
      @Param(
              "`http:/PATH` or `tcp`. Without a check, the instance is healthy while the agent"
                  + " runs.")
          @Nullable String check,
      @Param(value = "The time between health checks.", min = 1, orElse = "5000") Duration interval,
      @Param(name = "tag") List<String> tags) {}

  public record Remove(
      String service, @Param("Deregisters only the instance with this ID.") @Nullable String id) {}

  public record Services(
      @Field(AGENT) String name,
      @Field(value = SHARED, optional = true) boolean replicated,
      List<Summary> services) {}

  public record Summary(
      String service,
      @Field("The number of instances.") int instances,
      @Field("The number of healthy instances.") long healthy,
      List<String> tags) {}

  public record Instances(
      @Field(AGENT) String name,
      @Field(value = SHARED, optional = true) boolean replicated,
      String service,
      List<InstanceInfo> instances) {}

  public record InstanceInfo(
      @Field("The instance's address and port.") String id,
      String address,
      int port,
      boolean healthy,
      @Field("Why the instance is unhealthy.") @Nullable String detail,
      List<String> tags,
      @Field("The agent or client that runs the health check.") String agent,
      @Nullable String check,
      @Field(name = "intervalMillis") Duration interval) {}

  public record Registered(@Field(flat = true) InstanceInfo instance, String service) {}

  public record Removed(
      @Field(AGENT) String name,
      @Field(value = SHARED, optional = true) boolean replicated,
      String service,
      @Nullable String id) {}
}
