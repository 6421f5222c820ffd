package dev.dcore.node.resources;

import dev.dcore.kernel.letters.Letter;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.node.api.Endpoint;
import dev.dcore.node.api.Field;
import dev.dcore.node.api.None;
import dev.dcore.node.api.Param;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The admin API of resources. With the gossip coordinator all of it is refused with 409.
@SuppressWarnings("ArrayRecordComponent") // A message is bytes, and these records are not compared.
public final class ResourcesApi {
  private static final String NONE = "There is no such resource.";

  public static final Endpoint<Find, Found> LIST =
      Endpoint.get(
              "/v1/resources",
              "Lists resources with their owners. With the gossip coordinator, all routes of resources are refused with 409.")
          .takes(Find.class)
          .returns(Found.class);

  public static final Endpoint<Create, ResourceInfo> CREATE =
      Endpoint.post("/v1/resources/create", "Creates a resource, and answers when a node has it.")
          .takes(Create.class)
          .returns(ResourceInfo.class)
          .refuses(409, "The name is taken, or the type has reached its quota.");

  public static final Endpoint<Move, ResourceInfo> MOVE =
      Endpoint.post(
              "/v1/resources/move", "Moves a resource to a node, and answers when it is there.")
          .takes(Move.class)
          .returns(ResourceInfo.class)
          .refuses(404, NONE);

  public static final Endpoint<Named, Deleted> DELETE =
      Endpoint.post("/v1/resources/delete", "Deletes a resource, and answers when it has stopped.")
          .takes(Named.class)
          .returns(Deleted.class)
          .refuses(404, NONE);

  public static final Endpoint<Named, Explained> EXPLAIN =
      Endpoint.get(
              "/v1/resources/explain",
              "Says why a resource is where it is, and where else it could be.")
          .takes(Named.class)
          .returns(Explained.class)
          .refuses(404, NONE);

  public static final Endpoint<None, Moves> PLAN =
      Endpoint.get("/v1/resources/balance", "Lists the moves that a rebalance would make.")
          .returns(Moves.class);

  public static final Endpoint<None, Moves> REBALANCE =
      Endpoint.post("/v1/resources/balance", "Starts a rebalance, and lists its moves.")
          .returns(Moves.class);

  public static final Endpoint<Configure, TypeInfo> CONFIGURE =
      Endpoint.post(
              "/v1/resources/type", "Changes the rules of a type; a rule that is not given stays.")
          .takes(Configure.class)
          .returns(TypeInfo.class);

  public static final Endpoint<Ask, Answered> REQUEST =
      Endpoint.post(
              "/v1/resources/request",
              "Sends a request to the owner of a resource. While the resource moves, the request waits.")
          .takes(Ask.class)
          .returns(Answered.class)
          .refuses(409, "The request was not handled; the code says why.");

  private ResourcesApi() {}

  public record Find(@Param("Only those of this type.") @Nullable String type) {}

  public record Named(String name) {}

  public record Create(
      String name,
      String type,
      @Param(
              value = "Its part of a node's load.",
              max = ResourceSpec.WEIGHT_MAX,
              orElse = "1",
              refusal = "weight must be a whole number, 0 or more")
          long weight,
      @Param("A tag of nodes, over whose values the type is spread evenly.")
          @Nullable String spread,
      @Param("Tags as KEY=VALUE that its node must have.") List<String> needs,
      @Param("Tags as KEY=VALUE of the resource itself.") List<String> tags,
      @Param("The first key of its range.") @Nullable String from,
      @Param("The end of its range, exclusive.") @Nullable String to) {}

  public record Move(String name, @Param("The name of a node.") String to) {}

  public record Configure(
      String type,
      @Param("`least`, `hash`, `local` or `random`.") @Nullable String strategy,
      @Param(
              value = "The most that there may be, or 0 for any number.",
              max = ResourceSpec.WEIGHT_MAX,
              refusal = "quota must be a whole number, 0 or more")
          @Nullable Long quota) {}

  /// Which resource a request is for: one by name, or that of a type whose range has a key.
  public record Target(
      @Param("The name of the resource; or give type and key.") @Nullable String resource,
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
      @Param("The name of the message, which the handler sees.") String name,
      @Param(min = 1, orElse = "5000") Duration timeout,
      @Param(body = Letter.BODY_BYTES_MAX) byte[] message) {}

  public record Answered(byte[] answer) {}

  public record ResourceInfo(
      String name,
      String type,
      @Field("The node that has it.") @Nullable String owner,
      @Field("The node that it is moving to.") @Nullable String movesTo,
      @Field("Why it is where it is.") String reason,
      @Field("Rises with each owner.") long fencingToken,
      long weight,
      @Nullable String spread,
      Map<String, String> needs,
      Map<String, String> tags,
      @Field("The first key of its range, if it has one.") @Nullable String from,
      @Nullable String to) {}

  public record Found(List<ResourceInfo> resources) {}

  public record Deleted(@Field("The name of the resource.") String deleted) {}

  public record Explained(
      @Field(flat = true) ResourceInfo resource,
      @Field("The nodes that take its type; its next place comes first.") List<Candidate> nodes) {}

  public record Candidate(
      String name,
      @Field("The weight that the node has of this type.") long weight,
      @Field("The most weight that it takes, or 0 for any.") long capacity,
      @Field("Why the resource cannot be there.") @Nullable String refusal) {}

  public record Moves(List<PlannedMove> moves) {}

  public record PlannedMove(
      String name, @Nullable String from, @Nullable String to, String reason) {}

  public record TypeInfo(String type, String strategy, long quota) {}
}
