package dev.dcore.node.internal.coordination.schedules;

import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Need;
import dev.dcore.node.internal.endpoints.None;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The admin API endpoint that lists the schedules.
public final class SchedulesApi {
  public static final Endpoint<None, Schedules> LIST =
      Endpoint.get("/v1/schedules", "Lists the schedules, with their leaders and last runs.")
          .returns(Schedules.class)
          .needs(Need.<None>filtered(Kind.LOCKS).confirmed());

  private SchedulesApi() {}

  public record Schedules(List<ScheduleInfo> schedules) {}

  public record ScheduleInfo(
      String name,
      @Field("The instance that runs the next tick.") @Nullable String leader,
      @Nullable Run lastRun,
      @Field("What needs an operator's attention.") @Nullable String problem) {}

  public record Run(
      String instance,
      String began,
      @Nullable String ended,
      @Field("`running`, `succeeded`, `failed`, or `unknown` if the instance did not report.")
          String state,
      long fencingToken) {}
}
