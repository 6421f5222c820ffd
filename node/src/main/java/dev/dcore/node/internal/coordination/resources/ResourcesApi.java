package dev.dcore.node.internal.coordination.resources;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Need;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Param;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The admin API for resources, which are named units of work that have one owner at a time. In a
/// cluster that is coordinated by gossip, all of these endpoints return HTTP 409.
///
/// A permission marked `confirmed()` is also checked with the store before the handler runs, in
/// case the caller's access was just revoked.
@SuppressWarnings("ArrayRecordComponent") // A message is bytes, and these records are not compared.
public final class ResourcesApi {
  private static final String NO_SUCH_RESOURCE = "The resource does not exist.";

  public static final Endpoint<Find, Found> LIST =
      Endpoint.get(
              "/v1/resources",
              "Lists resources and their owners. With the gossip coordinator, all "
                  + "resource routes return 409.")
          .takes(Find.class)
          .returns(Found.class)
          .needs(Need.<Find>filtered(Kind.RESOURCES).confirmed());

  public static final Endpoint<Create, ResourceInfo> CREATE =
      Endpoint.post("/v1/resources/create", "Creates a resource, and returns once it has an owner.")
          .takes(Create.class)
          .returns(ResourceInfo.class)
          .refuses(409, "The name is taken, or the type has reached its quota.")
          .needs(Need.of(Action.WRITE, Kind.RESOURCES, ResourcesApi::creationRefusal).confirmed());

  public static final Endpoint<Move, ResourceInfo> MOVE =
      Endpoint.post(
              "/v1/resources/move",
              "Moves a resource to a node, and returns once the move is complete.")
          .takes(Move.class)
          .returns(ResourceInfo.class)
          .refuses(404, NO_SUCH_RESOURCE)
          .needs(Need.write(Kind.RESOURCES, Move::name).confirmed());

  public static final Endpoint<Named, Deleted> DELETE =
      Endpoint.post("/v1/resources/delete", "Deletes a resource, and returns once it has stopped.")
          .takes(Named.class)
          .returns(Deleted.class)
          .refuses(404, NO_SUCH_RESOURCE)
          .needs(Need.write(Kind.RESOURCES, Named::name).confirmed());

  public static final Endpoint<Named, Explained> EXPLAIN =
      Endpoint.get(
              "/v1/resources/explain",
              "Explains a resource's placement, and lists other candidate nodes.")
          .takes(Named.class)
          .returns(Explained.class)
          .refuses(404, NO_SUCH_RESOURCE)
          .needs(Need.read(Kind.RESOURCES, Named::name).confirmed());

  public static final Endpoint<None, Moves> PLAN =
      Endpoint.get("/v1/resources/balance", "Lists the moves that a rebalance would make.")
          .returns(Moves.class)
          .needs(Role.READ);

  public static final Endpoint<None, Moves> REBALANCE =
      Endpoint.post("/v1/resources/balance", "Starts a rebalance and lists its moves.")
          .returns(Moves.class)
          .needs(Role.OPERATE);

  public static final Endpoint<Configure, TypeInfo> CONFIGURE =
      Endpoint.post(
              "/v1/resources/type",
              "Changes the placement rules of a type. Omitted rules are unchanged.")
          .takes(Configure.class)
          .returns(TypeInfo.class)
          .needs(Need.write(Kind.RESOURCES, Configure::type).confirmed());

  public static final Endpoint<Ask, Answered> REQUEST =
      Endpoint.post(
              "/v1/resources/request",
              "Sends a request to the owner of a resource. If the resource is moving, "
                  + "the request waits.")
          .takes(Ask.class)
          .returns(Answered.class)
          .refuses(409, "The request was not handled; the code says why.")
          .needs(Need.write(Kind.RESOURCES, ResourcesApi::resourceOrTypeName));

  private ResourcesApi() {}

  /// Checks write permission on both the name and the type. The type matters because its handlers
  /// will run the new resource.
  private static Refusal creationRefusal(Pass pass, Create request) {
    return pass.refusal(Action.WRITE, Kind.RESOURCES, request.name())
        .or(pass.refusal(Action.WRITE, Kind.RESOURCES, request.type()));
  }

  private static String resourceOrTypeName(Ask request) {
    String resource = request.target().resource();
    return resource == null ? Objects.requireNonNull(request.target().type()) : resource;
  }

  public record Find(@Param("Only resources of this type.") @Nullable String type) {}

  public record Named(String name) {}

  public record Create(
      String name,
      String type,
      @Param(
              value = "The load that the resource adds to its node.",
              max = ResourceSpec.WEIGHT_MAX,
              orElse = "1",
              refusal = "weight must be a whole number, 0 or more")
          long weight,
      @Param("A node tag. Resources of this type are spread evenly across its values.")
          @Nullable String spread,
      @Param("Tags that the owner must have, as KEY=VALUE.") List<String> needs,
      @Param("Tags of the resource itself, as KEY=VALUE.") List<String> tags,
      @Param("The start of the key range.") @Nullable String from,
      @Param("The end of the key range, exclusive.") @Nullable String to) {}

  public record Move(String name, @Param("The name of the target node.") String to) {}

  public record Configure(
      String type,
      @Param("`least`, `hash`, `local` or `random`.") @Nullable String strategy,
      @Param(
              value = "The maximum number of resources of this type, or 0 for no limit.",
              max = ResourceSpec.WEIGHT_MAX,
              refusal = "quota must be a whole number, 0 or more")
          @Nullable Long quota) {}

  /// Selects the resource for a request: by name, or by type and a key in its range.
  public record Target(
      @Param("The name of the resource. Alternatively, pass `type` and `key`.")
          @Nullable String resource,
      @Nullable String type,
      @Param("A key in the range of a resource of that type.") @Nullable String key) {
    public Target {
      if ((resource == null) == (type == null) || (type == null) != (key == null)) {
        throw new IllegalArgumentException("give either resource, or both type and key");
      }
    }

    public static Target named(String resource) {
      return new Target(resource, null, null);
    }

    public static Target ofKey(String type, String key) {
      return new Target(null, type, key);
    }
  }

  public record Ask(
      Target target,
      @Param("The message name, which is passed to the handler.") String name,
      @Param(min = 1, orElse = "5000") Duration timeout,
      @Param(body = Letter.BODY_BYTES_MAX) byte[] message) {}

  public record Answered(byte[] answer) {}

  public record ResourceInfo(
      String name,
      String type,
      @Field("The node that owns the resource.") @Nullable String owner,
      @Field("The node that the resource is moving to.") @Nullable String movesTo,
      @Field("The reason for the current placement.") String reason,
      @Field("Increases with each new owner.") long fencingToken,
      long weight,
      @Nullable String spread,
      Map<String, String> needs,
      Map<String, String> tags,
      @Field("The start of the key range, if the resource has one.") @Nullable String from,
      @Nullable String to) {}

  public record Found(List<ResourceInfo> resources) {}

  public record Deleted(@Field("The name of the resource.") String deleted) {}

  public record Explained(
      @Field(flat = true) ResourceInfo resource,
      @Field("The nodes that accept this resource type, best candidate first.")
          List<Candidate> nodes) {}

  public record Candidate(
      String name,
      @Field("The total weight of the node's resources of this type.") long weight,
      @Field("The maximum weight that the node accepts, or 0 for no limit.") long capacity,
      @Field("Why the node cannot own the resource.") @Nullable String refusal) {}

  public record Moves(List<PlannedMove> moves) {}

  public record PlannedMove(
      String name, @Nullable String from, @Nullable String to, String reason) {}

  public record TypeInfo(String type, String strategy, long quota) {}
}
