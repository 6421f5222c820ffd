package dev.dcore.node.internal.operations.tracing;

import dev.dcore.node.WriteTrace;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.None;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// Declares the HTTP endpoint that returns traces of slow writes.
public final class TracingApi {
  public static final Endpoint<None, Traces> TRACES =
      Endpoint.get(
              "/v1/traces",
              "Returns the slowest key writes that this agent served in the last ten minutes.")
          .returns(Traces.class)
          .needs(Role.READ);

  private static final double NANOS_PER_MILLI = 1e6;

  private TracingApi() {}

  private static double millis(Duration time) {
    return time.toNanos() / NANOS_PER_MILLI;
  }

  public record Traces(String name, List<Trace> traces) {}

  public record Trace(
      @Field("The trace ID from the write's `traceparent` header, if it had one.") String traceId,
      @Field("The ID of the caller's span; empty if there is none.") String parentId,
      String node,
      @Field(alias = "position") long revision,
      Instant at,
      double tookMillis,
      @Field("The spans of all replicas, ordered by start time.") List<TracePart> parts) {
    static Trace of(WriteTrace trace) {
      return new Trace(
          trace.traceId(),
          trace.parentId(),
          trace.node(),
          trace.revision(),
          trace.at().truncatedTo(ChronoUnit.MILLIS),
          millis(trace.took()),
          trace.parts().stream().map(TracePart::of).toList());
    }
  }

  public record TracePart(
      String node,
      boolean leads,
      @Field(
              "The step that the span measures: `log` ends when the log entry is durable, and"
                  + " `apply` ends when it has been applied.")
          String work,
      @Field("False if the step was still in progress when the trace was taken.") boolean ended,
      double fromMillis,
      double tookMillis) {
    static TracePart of(WriteTrace.Part part) {
      return new TracePart(
          part.node(),
          part.leads(),
          part.work(),
          part.ended(),
          millis(part.from()),
          millis(part.took()));
    }
  }
}
