package dev.dcore.node.internal.audit;

import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Param;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Defines the admin API's endpoint for searching the audit logs. A *holder* is the name under
/// which a caller authenticated.
public final class AuditApi {
  public static final int LINES_MAX = 2_000;

  /// The value of [Filter#result] that matches every result except `OK`.
  public static final String FAILED = "FAILED";

  /// How long a member may take to search its files.
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  public static final Endpoint<Filter, Trail> SEARCH =
      Endpoint.get("/v1/audit", "Searches the audit logs of all members.")
          .takes(Filter.class)
          .returns(Trail.class)
          .needs(Role.ADMINISTER);

  private AuditApi() {}

  public record Filter(
      @Param("Returns only calls by the token holder with this name.") @Nullable String who,
      @Param(
              "Returns only calls on a key, queue or other object whose name has this prefix. A"
                  + " call may also match if its names were truncated in the log.")
          @Nullable String name,
      @Param("Returns only calls with this result: `OK`, an error code, or `FAILED` (any error).")
          @Nullable String result,
      @Param("Returns only calls that are at most this old.") @Nullable Duration since,
      @Param("Returns only calls that are at least this old.") @Nullable Duration until,
      @Param(
              value = "The maximum number of lines to return.",
              orElse = "100",
              min = 1,
              max = LINES_MAX)
          int lines) {}

  public record Trail(
      @Field("The most recent matches, oldest first.") List<Line> lines,
      @Field("Whether older matches were left out.") boolean more,
      @Field("The current and former members whose logs have gaps in the searched period.")
          List<Gap> gaps,
      @Field("The members that did not answer.") List<Silent> silent) {}

  public record Line(
      @Field("The member that served the call.") String agent,
      @Field("When the call ended, by that member's clock.") String at,
      @Nullable String holder,
      @Nullable String role,
      @Field("The caller's IP address.") @Nullable String client,
      @Field("The source of the call: `http`, `client`, `etcd` or `agent`.") String via,
      String method,
      String path,
      int status,
      String operation,
      List<String> names,
      @Field(
              value =
                  "The number of names omitted from `names`. If there are any, the last entry of"
                      + " `names` is the common prefix of the omitted names.",
              optional = true)
          int omitted,
      @Field("`OK`, or an error code.") String result,
      @Field(
              value = "Further details as `NAME=VALUE`, such as the rights that were granted.",
              optional = true,
              since = "0.5")
          List<String> details) {}

  /// Describes lines that are missing from one member's log.
  public record Gap(
      String agent,
      @Field("The number of calls that were not recorded, or whose lines are damaged.")
          long dropped,
      @Field("Lines up to this time were deleted to make room.") @Nullable String discardedUntil,
      @Field(
              value = "Why an unknown number of lines may be missing.",
              optional = true,
              since = "0.5")
          @Nullable String reason) {}

  /// A member that did not respond to the search.
  public record Silent(String agent, String reason) {}
}
