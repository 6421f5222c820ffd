package dev.dcore.adapters.telemetry;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.dcore.kernel.annotations.Internal;
import io.micrometer.core.instrument.MeterRegistry;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.logs.v1.LogRecord;
import io.opentelemetry.proto.logs.v1.SeverityNumber;
import io.opentelemetry.proto.resource.v1.Resource;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exports metrics, logs and spans to an OpenTelemetry collector, using OTLP over HTTP with
/// protobuf. While the collector is unavailable, data waits in a bounded buffer. Thread-safe.
@Internal
public final class Telemetry implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Telemetry.class);

  private final Map<String, Destination> destinations;
  private final Resource resource;
  private final Outbox outbox;
  private final long startNanos = nanos(Instant.now());

  /// @param collector the base URL, such as `http://127.0.0.1:4318`
  /// @param attributes the resource attributes, such as `service.name`
  /// @throws IllegalArgumentException if `collector` is not an HTTP or HTTPS URL
  public Telemetry(URI collector, Map<String, String> attributes) {
    this(new Environment(Map.of(), LOG::warn).destinations(collector), attributes, outbox());
  }

  Telemetry(Map<String, Destination> destinations, Map<String, String> attributes, Outbox outbox) {
    this.destinations = destinations;
    Resource.Builder process = Resource.newBuilder();
    new TreeMap<>(attributes).forEach((key, value) -> process.addAttributes(attribute(key, value)));
    this.resource = process.build();
    this.outbox = outbox;
  }

  /// Creates an exporter as the constructor does, but also applies the `OTEL_*` environment
  /// variables.
  ///
  /// @param collector the base URL, or null to take it from the variables
  /// @return the exporter, or empty if neither metrics nor logs nor traces are to be exported
  public static Optional<Telemetry> of(
      @Nullable URI collector, Map<String, String> attributes, Map<String, String> variables) {
    Set<String> warnings = new LinkedHashSet<>();
    Environment environment = new Environment(variables, warnings::add);
    Map<String, Destination> destinations = environment.destinations(collector);
    Optional<Telemetry> telemetry =
        destinations.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new Telemetry(destinations, environment.attributes(attributes), outbox()));
    warnings.forEach(LOG::warn);
    return telemetry;
  }

  private static Outbox outbox() {
    return new Outbox(Outbox.BYTES_MAX, Duration.ofSeconds(1), Thread::sleep, LOG::warn);
  }

  private void send(String signal, MessageLite request) {
    Destination to = destinations.get(signal);
    if (to != null) {
      outbox.add(to, request.toByteArray());
    }
  }

  /// Exports the current values of all meters.
  public void metrics(MeterRegistry registry) {
    ExportMetricsServiceRequest.Builder request = ExportMetricsServiceRequest.newBuilder();
    request
        .addResourceMetricsBuilder()
        .setResource(resource)
        .addScopeMetricsBuilder()
        .addAllMetrics(MetricMessages.of(registry.getMeters(), startNanos, nanos(Instant.now())));
    send(Environment.METRICS, request.build());
  }

  public void logs(List<LogLine> lines) {
    ExportLogsServiceRequest.Builder request = ExportLogsServiceRequest.newBuilder();
    var scope = request.addResourceLogsBuilder().setResource(resource).addScopeLogsBuilder();
    for (LogLine each : lines) {
      scope.addLogRecords(
          LogRecord.newBuilder()
              .setTimeUnixNano(nanos(each.at()))
              .setObservedTimeUnixNano(nanos(each.at()))
              .setSeverityNumber(SeverityNumber.forNumber(each.severity().number))
              .setSeverityText(each.severity().name())
              .setBody(AnyValue.newBuilder().setStringValue(each.text())));
    }
    send(Environment.LOGS, request.build());
  }

  public void spans(List<Span> spans) {
    ExportTraceServiceRequest.Builder request = ExportTraceServiceRequest.newBuilder();
    var scope = request.addResourceSpansBuilder().setResource(resource).addScopeSpansBuilder();
    for (Span each : spans) {
      var span =
          scope
              .addSpansBuilder()
              .setTraceId(bytes(each.traceId()))
              .setSpanId(bytes(each.id()))
              .setParentSpanId(bytes(each.parentId()))
              .setName(each.name())
              .setKind(io.opentelemetry.proto.trace.v1.Span.SpanKind.SPAN_KIND_INTERNAL)
              .setStartTimeUnixNano(nanos(each.at()))
              .setEndTimeUnixNano(nanos(each.at().plus(each.took())));
      each.attributes().forEach((key, value) -> span.addAttributes(attribute(key, value)));
    }
    send(Environment.TRACES, request.build());
  }

  static KeyValue attribute(String key, String value) {
    return KeyValue.newBuilder()
        .setKey(key)
        .setValue(AnyValue.newBuilder().setStringValue(value))
        .build();
  }

  private static ByteString bytes(String digits) {
    return ByteString.copyFrom(HexFormat.of().parseHex(digits));
  }

  /// Returns nanoseconds since the epoch.
  private static long nanos(Instant at) {
    return TimeUnit.SECONDS.toNanos(at.getEpochSecond()) + at.getNano();
  }

  /// Waits briefly for buffered data to be sent, and then stops.
  @Override
  public void close() {
    outbox.close();
  }
}
