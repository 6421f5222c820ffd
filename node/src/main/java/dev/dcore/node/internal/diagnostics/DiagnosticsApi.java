package dev.dcore.node.internal.diagnostics;

import dev.dcore.kernel.monitoring.TraceEvent.Level;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Events;
import dev.dcore.node.internal.endpoints.Media;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Param;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The operations that report an agent's log, metrics and health.
public final class DiagnosticsApi {
  public static final Endpoint<ReadLog, List<AgentLog.Entry>> LOG =
      Endpoint.get("/v1/log", "Returns the most recent entries of the agent's log, oldest first.")
          .takes(ReadLog.class)
          .returnsList(AgentLog.Entry.class)
          .needs(Role.READ);

  public static final Endpoint<ReadLog, Events<LogLine>> FOLLOW_LOG =
      Endpoint.get("/v1/log/follow", "Streams the most recent log entries, followed by new ones.")
          .takes(ReadLog.class)
          .streams(LogLine.class)
          .needs(Role.READ);

  public static final Endpoint<None, Media> PROCESS =
      Endpoint.get("/v1/process", "Returns memory use, load, JVM flags and all threads.")
          .returnsMedia("text/plain")
          .needs(Role.READ);

  public static final Endpoint<None, List<Finding>> DOCTOR =
      Endpoint.get("/v1/doctor", "Checks the agent's machine and data directory.")
          .returnsList(Finding.class)
          .needs(Role.READ);

  public static final Endpoint<None, Media> METRICS =
      Endpoint.get(
              "/metrics",
              "Returns all metrics in the Prometheus format, or as OpenMetrics if the client "
                  + "accepts it.")
          .returnsMedia("text/plain")
          .openLocally()
          .needs(Role.METRICS);

  public static final Endpoint<None, HealthInfo> LIVE =
      probe("/health/live", "Checks that the agent's event loop is responsive.");

  public static final Endpoint<None, HealthInfo> READY =
      probe("/health/ready", "Checks that the agent is ready for work.");

  public static final Endpoint<None, HealthInfo> STARTUP =
      probe("/health/startup", "Checks that the agent has started, even if it has not joined yet.");

  private DiagnosticsApi() {}

  private static Endpoint<None, HealthInfo> probe(String path, String summary) {
    return Endpoint.get(path, summary)
        .returns(HealthInfo.class)
        .probe()
        .answersAlso(503, "The check failed; `reasons` says why.");
  }

  public record ReadLog(
      @Param(
              value = "The number of entries to return.",
              max = AgentLog.Wanted.PAST_MAX,
              orElse = "100")
          int lines,
      @Param(
              value = "The minimum log level.",
              orElse = "step",
              refusal = "level must be warning, notable, detail or step")
          Level level,
      @Param(
              value = "The maximum age of an entry.",
              refusal = "since must be a number of milliseconds before now")
          @Nullable Duration since) {}

  public record LogLine(
      @Field(
              value =
                  "The number of past entries that follow. Only the first line has this field, and"
                      + " that line has no entry.",
              optional = true)
          @Nullable Integer past,
      @Field(flat = true) AgentLog.@Nullable Entry entry) {}

  public record HealthInfo(
      boolean ok,
      @Field("Why the check failed. The list is empty for remote callers without a token.")
          List<String> reasons,
      @Field(
              value = "The reasons as a single message, as in other error responses.",
              optional = true)
          @Nullable String error,
      @Field(optional = true) @Nullable String code) {}
}
