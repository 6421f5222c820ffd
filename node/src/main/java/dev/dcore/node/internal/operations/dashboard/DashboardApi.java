package dev.dcore.node.internal.operations.dashboard;

import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.diagnostics.Finding;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Media;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Param;
import dev.dcore.node.internal.members.MembersApi.Change;
import dev.dcore.node.internal.members.MembersApi.Drained;
import dev.dcore.node.internal.messaging.queue.QueueSummary;
import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The endpoints of the web dashboard: its static files, and the operations that one agent performs
/// across the cluster on the browser's behalf.
public final class DashboardApi {
  public static final Endpoint<None, Media> PAGE =
      Endpoint.get("/dashboard", "Returns the dashboard page.").returnsMedia("text/html").open();

  public static final Endpoint<PageFile, Media> FILE =
      Endpoint.get(
              "/dashboard/{name}", "Returns one of the dashboard's scripts, or its style sheet.")
          .takes(PageFile.class)
          .returnsMedia("text/javascript")
          .open()
          .refuses(404, "The dashboard has no such file.");

  public static final Endpoint<None, Summary> SUMMARY =
      Endpoint.get("/v1/dashboard", "Returns the status reported by each agent.")
          .returns(Summary.class)
          .needs(Role.READ);

  public static final Endpoint<None, Diagnosis> DIAGNOSIS =
      Endpoint.get("/v1/dashboard/findings", "Returns what `dcore doctor` finds in the cluster.")
          .returns(Diagnosis.class)
          .needs(Role.READ);

  public static final Endpoint<None, List<Change>> EVENTS =
      Endpoint.get("/v1/dashboard/events", "Returns the last 300 membership changes, newest first.")
          .returnsList(Change.class)
          .needs(Role.READ);

  public static final Endpoint<None, List<QueueSummary>> QUEUES =
      Endpoint.get("/v1/dashboard/queues", "Returns the 50 worst queues, and the sum of the rest.")
          .returnsList(QueueSummary.class)
          .needs(Role.READ);

  public static final Endpoint<DrainMember, Drained> DRAIN =
      Endpoint.post("/v1/dashboard/drain", "Starts or stops draining any member.")
          .takes(DrainMember.class)
          .returns(Drained.class)
          .idempotent()
          .needs(Role.OPERATE);

  public static final Endpoint<Lead, Leading> LEAD =
      Endpoint.post("/v1/dashboard/lead", "Makes a voter the leader, and returns once it leads.")
          .takes(Lead.class)
          .returns(Leading.class)
          .needs(Role.OPERATE);

  private DashboardApi() {}

  public record PageFile(String name) {}

  public record Summary(
      String observer,
      String cluster,
      String coordinator,
      @Field("The holder of the request's token.") String holder,
      @Field("The role of that token.") Role role,
      @Field("The status of up to 200 agents.") List<AgentInfo> agents) {}

  public record Diagnosis(
      List<Finding> findings,
      @Field("Null unless the store's leader has answered.") @Nullable Tolerance tolerance,
      @Field("The number of running members that were not checked.") int unchecked,
      @Field(value = "The age of the oldest evidence.", name = "ageMillis") Duration age,
      @Field(value = "How much longer good news may be believed.", name = "validMillis")
          Duration valid) {}

  public record Tolerance(
      @Field("How many more voters can fail while the store accepts writes.") long survives,
      String sentence) {}

  public record AgentInfo(
      String name,
      @Field(flat = true) @Nullable Details details,
      @Field("Why the agent did not respond.") @Nullable String error) {}

  /// One agent's details. Agents also send this record to each other.
  public record Details(
      String admin,
      Instant startedAt,
      @Field("The free disk space in bytes. `diskTotal` is also in bytes.") long diskFree,
      long diskTotal,
      @Nullable GroupStatus group,
      @Field(value = "Why the replica's status is unavailable.", optional = true)
          @Nullable String trouble) {}

  public record DrainMember(
      String member, @Param(refusal = "the parameter on must be true or false") Boolean on) {}

  public record Lead(@Param("The voter's name.") String member) {}

  public record Leading(String to) {}
}
