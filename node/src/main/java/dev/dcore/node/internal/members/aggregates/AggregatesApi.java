package dev.dcore.node.internal.members.aggregates;

import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.node.Aggregate;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Need;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Param;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The admin API's endpoints for aggregates, which are cluster-wide statistics over numbers that
/// the members publish. An agent answers from memory, without contacting other members.
public final class AggregatesApi {
  public static final Endpoint<None, Listed> LIST =
      Endpoint.get("/v1/aggregates", "Returns all aggregates over the whole cluster.")
          .returns(Listed.class)
          .needs(Need.filtered(Kind.AGGREGATES));

  public static final Endpoint<Get, Found> GET =
      Endpoint.get("/v1/aggregate", "Returns one aggregate, optionally grouped by a tag.")
          .takes(Get.class)
          .returns(Found.class)
          .needs(Need.read(Kind.AGGREGATES, Get::name))
          .refuses(409, "The members have too many tags, or too many values of this tag.");

  public static final Endpoint<Publish, Changed> PUBLISH =
      Endpoint.put(
              "/v1/aggregate", "Publishes a number as this agent's contribution to an aggregate.")
          .takes(Publish.class)
          .returns(Changed.class)
          .idempotent()
          .needs(Need.write(Kind.AGGREGATES, Publish::name))
          .refuses(
              409,
              "The cluster already has 128 other aggregates, or the caller's access is limited to"
                  + " name prefixes that already have 32.");

  public static final Endpoint<Withdraw, Changed> WITHDRAW =
      Endpoint.delete("/v1/aggregate", "Withdraws this agent's contribution to an aggregate.")
          .takes(Withdraw.class)
          .returns(Changed.class)
          .idempotent()
          .needs(Need.write(Kind.AGGREGATES, Withdraw::name));

  private AggregatesApi() {}

  public record Listed(List<Figures> aggregates) {}

  public record Get(
      String name,
      @Param("The tag to group the members by, such as `zone`.") @Nullable String by) {}

  public record Found(
      @Field("The cluster-wide statistics, or null if no member publishes the name.")
          @Nullable Figures all,
      @Field("The statistics for each value of the tag.") List<Figures> groups) {}

  public record Publish(
      String name,
      @Param("A decimal number, such as `0.75` or `2e6`.") String value,
      @Param(
              value = "How long to publish the number. The default is until the agent stops.",
              min = 1)
          @Nullable Duration ttl) {}

  public record Withdraw(String name) {}

  public record Changed(
      String name,
      @Field("The agent's name.") String member,
      @Field("Whether the agent was already publishing this name.") boolean existed) {}

  /// The statistics of one aggregate, or of one group of members within it.
  public record Figures(
      @Field("The aggregate's name, or the tag's value for a group.") String name,
      @Field("The number of members whose values are included.") int members,
      @Field(name = "ageMillis", value = "The age of the oldest sample.") Duration age,
      long count,
      double sum,
      double min,
      double max,
      double mean,
      double p50,
      double p90,
      double p99,
      @Field("The maximum relative error of percentiles and buckets. They are rounded toward zero.")
          double relativeError,
      List<Bucket> buckets) {
    static Figures of(String name, Aggregate aggregate) {
      return new Figures(
          name,
          aggregate.members(),
          aggregate.age(),
          aggregate.count(),
          aggregate.sum(),
          aggregate.min(),
          aggregate.max(),
          aggregate.mean(),
          aggregate.percentile(50),
          aggregate.percentile(90),
          aggregate.percentile(99),
          aggregate.relativeError(),
          aggregate.buckets().entrySet().stream()
              .map(each -> new Bucket(each.getKey(), each.getValue()))
              .toList());
    }

    Aggregate toAggregate() {
      SortedMap<Double, Long> counts = new TreeMap<>();
      buckets.forEach(each -> counts.put(each.value(), each.count()));
      return new Aggregate(members, age, count, sum, min, max, counts, relativeError);
    }
  }

  public record Bucket(double value, long count) {}
}
