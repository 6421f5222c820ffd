package dev.dcore.node.catalogue;

import dev.dcore.node.api.Endpoint;
import dev.dcore.node.api.Field;
import dev.dcore.node.api.None;
import dev.dcore.node.api.Param;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The admin API of the service catalogue. Agents answer its questions from memory.
public final class CatalogueApi {
  private static final String SERVICE = "/v1/services/{service}";
  static final String AGENT = "The agent that answers.";
  static final String SHARED = "Whether all agents have the same catalogue.";

  public static final Endpoint<None, Services> SERVICES =
      Endpoint.get("/v1/services", "Lists all services.").returns(Services.class);

  public static final Endpoint<Find, Instances> INSTANCES =
      Endpoint.get(SERVICE, "Lists the instances of a service.")
          .takes(Find.class)
          .returns(Instances.class)
          .refuses(404, "There is no such service.");

  public static final Endpoint<Register, Registered> REGISTER =
      Endpoint.post(
              SERVICE,
              "Registers an instance that this agent checks, and answers after its first check.")
          .takes(Register.class)
          .returns(Registered.class);

  public static final Endpoint<Remove, Removed> REMOVE =
      Endpoint.delete(SERVICE, "Removes all instances of a service, or one.")
          .takes(Remove.class)
          .returns(Removed.class)
          .refuses(404, "There is no such service or instance.");

  private CatalogueApi() {}

  public record Find(
      String service,
      @Param("Only the healthy instances, or only the others.") @Nullable Boolean healthy) {}

  public record Register(
      String service,
      @Param(min = 1, max = 65_535, refusal = "port must be 1 to 65535") int port,
      @Param("Its host; by default that of the agent.") @Nullable String address,
      @Param("`http:/PATH` or `tcp`. Without a check it is healthy while the agent runs.")
          @Nullable String check,
      @Param(value = "The time between two checks.", min = 1, orElse = "5000") Duration interval,
      @Param(name = "tag") List<String> tags) {}

  public record Remove(
      String service, @Param("Only the instance with this id.") @Nullable String id) {}

  public record Services(
      @Field(AGENT) String name,
      @Field(value = SHARED, optional = true) boolean replicated,
      List<Summary> services) {}

  public record Summary(
      String service,
      @Field("How many there are.") int instances,
      @Field("How many are healthy.") long healthy,
      List<String> tags) {}

  public record Instances(
      @Field(AGENT) String name,
      @Field(value = SHARED, optional = true) boolean replicated,
      String service,
      List<InstanceInfo> instances) {}

  public record InstanceInfo(
      @Field("Its address and port.") String id,
      String address,
      int port,
      boolean healthy,
      @Field("Why it is not healthy.") @Nullable String detail,
      List<String> tags,
      @Field("The agent or client that checks it.") String agent,
      @Nullable String check,
      @Field(name = "intervalMillis") Duration interval) {}

  public record Registered(@Field(flat = true) InstanceInfo instance, String service) {}

  public record Removed(
      @Field(AGENT) String name,
      @Field(value = SHARED, optional = true) boolean replicated,
      String service,
      @Nullable String id) {}
}
