package dev.dcore.adapters.telemetry;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Ports;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceResponse;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("real-time")
class TelemetryTest {
  private static final Map<String, String> SOURCE = Map.of("service.name", "dcore");
  private static final Duration PAUSE = Duration.ofMillis(10);

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  private final List<String> warnings = new CopyOnWriteArrayList<>();

  private Telemetry to(URI collector, int bytesMax) {
    return to(collector, Map.of(), new Outbox(bytesMax, PAUSE, Thread::sleep, warnings::add));
  }

  private Telemetry to(URI collector, Map<String, String> variables, Outbox outbox) {
    return new Telemetry(
        new Environment(variables, warnings::add).destinations(collector), SOURCE, outbox);
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long until = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean() && System.nanoTime() < until) {
      Thread.sleep(5);
    }
    assertTrue(condition.getAsBoolean());
  }

  private static Stream<Metric> metrics(Receiver receiver) {
    return receiver.metrics.stream()
        .flatMap(each -> each.getResourceMetrics(0).getScopeMetrics(0).getMetricsList().stream());
  }

  private static List<Double> points(Receiver receiver) {
    return metrics(receiver).map(each -> each.getSum().getDataPoints(0).getAsDouble()).toList();
  }

  /// The collector goes down, comes back overloaded, and then recovers.
  @Test
  void aCollectorGetsEachPointOnceAlsoAfterAnOutage() throws Exception {
    Counter counter = registry.counter("jobs");
    Receiver first = new Receiver(Ports.free());
    URI address = first.address();
    try (Telemetry telemetry = to(address, Outbox.BYTES_MAX)) {
      send(telemetry, counter, 3);
      await(() -> first.metrics.size() == 3);
      first.close();
      send(telemetry, counter, 4);
      try (Receiver second = new Receiver(address.getPort())) {
        second.status = 503;
        send(telemetry, counter, 2);
        Thread.sleep(3 * PAUSE.toMillis());
        second.status = 200;
        send(telemetry, counter, 1);
        await(() -> second.metrics.size() == 7);
        assertEquals(List.of(1.0, 2.0, 3.0), points(first));
        assertEquals(List.of(4.0, 5.0, 6.0, 7.0, 8.0, 9.0, 10.0), points(second));
      }
    }
  }

  private void send(Telemetry telemetry, Counter counter, int times) {
    for (int i = 0; i < times; i++) {
      counter.increment();
      telemetry.metrics(registry);
    }
  }

  @Test
  void aFullQueueDropsItsOldestMessages() throws IOException, InterruptedException {
    Counter counter = registry.counter("jobs");
    try (Receiver receiver = new Receiver(0)) {
      receiver.status = 503;
      try (Telemetry telemetry = to(receiver.address(), 1_000)) {
        send(telemetry, counter, 100);
        receiver.status = 200;
        await(() -> points(receiver).contains(100.0));
        List<Double> points = points(receiver);
        assertTrue(points.size() < 20, points::toString);
        // The first point may be an older one that was in flight when it was dropped.
        List<Double> kept = points.subList(1, points.size());
        assertEquals(
            IntStream.rangeClosed(101 - kept.size(), 100).mapToObj(each -> (double) each).toList(),
            kept);
      }
    }
  }

  @Test
  void metersBecomeMessagesOfTheirKind() throws Exception {
    Gauge.builder("room", () -> 7).baseUnit("bytes").tag("disk", "a").register(registry);
    Gauge.builder("unknown", () -> Double.NaN).register(registry);
    Timer timer =
        Timer.builder("wait")
            .serviceLevelObjectives(Duration.ofMillis(10), Duration.ofMillis(100))
            .register(registry);
    List.of(5, 50, 60, 500).forEach(millis -> timer.record(Duration.ofMillis(millis)));
    try (Receiver receiver = new Receiver(0);
        Telemetry telemetry = to(receiver.address(), Outbox.BYTES_MAX)) {
      telemetry.metrics(registry);
      await(() -> !receiver.metrics.isEmpty());
      // This registry also has a gauge for each bucket.
      List<Metric> metrics =
          metrics(receiver).filter(each -> !each.getName().equals("wait.histogram")).toList();
      assertEquals(List.of("room", "wait"), metrics.stream().map(Metric::getName).toList());
      assertEquals("By", metrics.getFirst().getUnit());
      assertEquals(7, metrics.getFirst().getGauge().getDataPoints(0).getAsDouble());
      HistogramDataPoint waits = metrics.getLast().getHistogram().getDataPoints(0);
      assertEquals(List.of(0.01, 0.1), waits.getExplicitBoundsList());
      assertEquals(List.of(1L, 2L, 1L), waits.getBucketCountsList());
      assertEquals(0.615, waits.getSum(), 1e-9);
    }
  }

  /// A program's last messages matter most.
  @Test
  void logsAndSpansArriveBeforeItIsClosed() throws Exception {
    try (Receiver receiver = new Receiver(0)) {
      try (Telemetry telemetry = to(receiver.address(), Outbox.BYTES_MAX)) {
        // Warm up the HTTP client, so that loading it does not use up the 2 s close timeout.
        telemetry.metrics(registry);
        await(() -> !receiver.metrics.isEmpty());

        telemetry.logs(List.of(new LogLine(Instant.EPOCH, LogLine.Severity.WARN, "it ends")));
        telemetry.spans(
            List.of(
                new Span(
                    "0af7651916cd43dd8448eb211c80319c",
                    "b7ad6b7169203331",
                    "",
                    "write",
                    Instant.EPOCH,
                    Duration.ofMillis(1),
                    Map.of())));
      }
      var line = receiver.logs.getFirst().getResourceLogs(0).getScopeLogs(0).getLogRecords(0);
      assertEquals("it ends", line.getBody().getStringValue());
      var span = receiver.spans.getFirst().getResourceSpans(0).getScopeSpans(0).getSpans(0);
      assertEquals(16, span.getTraceId().size());
      assertEquals(1_000_000, span.getEndTimeUnixNano());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "http://h:4318, http://h:4318/v1/logs",
    "http://h:4318/, http://h:4318/v1/logs",
    "https://h/otlp//, https://h/otlp/v1/logs",
    "http://[::1]/a%20b?k=v, http://[::1]/a%20b/v1/logs?k=v"
  })
  void thePathOfASignalIsAppendedToAnAddress(URI collector, URI expected) {
    assertEquals(expected, Destination.signalUrl(collector, "logs"));
  }

  @Test
  void refusalsAndPartialSuccessesAreLoggedOnceAndNotRetried() throws Exception {
    try (Receiver receiver = new Receiver(0);
        Telemetry telemetry = to(receiver.address(), Outbox.BYTES_MAX)) {
      receiver.status = 404;
      IntStream.range(0, 3).forEach(_ -> telemetry.logs(List.of()));
      await(() -> receiver.authorizations.size() == 3);
      var partial = ExportMetricsServiceResponse.newBuilder();
      partial.getPartialSuccessBuilder().setRejectedDataPoints(7).setErrorMessage("too old");
      receiver.answerBody = partial.build().toByteArray();
      receiver.status = 200;
      IntStream.range(0, 3).forEach(_ -> telemetry.metrics(registry));
      await(() -> receiver.metrics.size() == 3);

      assertEquals(List.of(), receiver.logs);
      assertEquals(2, warnings.size(), warnings::toString);
      assertTrue(warnings.getFirst().matches(".*/v1/logs refused.*404.*"), warnings::toString);
      assertTrue(warnings.getLast().matches(".* 7 of .*too old.*"), warnings::toString);
    }
  }

  @Test
  void retriesWaitAsLongAsTheCollectorAsksWithJitter() throws Exception {
    List<Duration> pauses = new CopyOnWriteArrayList<>();
    try (Receiver receiver = new Receiver(0)) {
      receiver.status = 429;
      receiver.retryAfter = "60";
      Outbox.Pause pause =
          time -> {
            pauses.add(time);
            receiver.status = pauses.size() < 3 ? 429 : 200;
          };
      Outbox outbox = new Outbox(Outbox.BYTES_MAX, Duration.ofSeconds(10), pause, warnings::add);
      var header = Map.of("OTEL_EXPORTER_OTLP_HEADERS", "Authorization=Basic%20a+b==");
      try (Telemetry telemetry = to(receiver.address(), header, outbox)) {
        telemetry.metrics(registry);
        await(() -> !receiver.metrics.isEmpty());
      }
      assertEquals("Basic a+b==", receiver.authorizations.getFirst());
    }
    assertEquals(3, pauses.stream().distinct().count(), pauses::toString);
    assertTrue(pauses.stream().allMatch(each -> each.toSeconds() >= 60), pauses::toString);
    assertEquals(
        Duration.ofSeconds(90), Outbox.retryAfter("Thu, 01 Jan 1970 00:01:30 GMT", Instant.EPOCH));
    assertEquals(Duration.ZERO, Outbox.retryAfter("soon", Instant.EPOCH));
  }

  @Test
  void theEnvironmentNamesDestinationsAndAttributes() {
    Environment environment =
        new Environment(
            Map.of(
                "OTEL_EXPORTER_OTLP_ENDPOINT", "http://all:4318/",
                "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "http://spans/in",
                "OTEL_EXPORTER_OTLP_TRACES_HEADERS", "secret",
                "OTEL_EXPORTER_OTLP_METRICS_COMPRESSION", "none",
                "OTEL_EXPORTER_OTLP_TIMEOUT", "500",
                "OTEL_LOGS_EXPORTER", "none",
                "OTEL_SERVICE_NAME", "shop",
                "OTEL_RESOURCE_ATTRIBUTES", "service.name=other, zone = a%2Cb,"),
            warnings::add);

    Duration timeout = Duration.ofMillis(500);
    assertEquals(
        Map.of(
            "metrics",
            new Destination(URI.create("http://all:4318/v1/metrics"), Map.of(), timeout, false),
            "traces",
            new Destination(URI.create("http://spans/in"), Map.of(), timeout, true)),
        environment.destinations(null));
    assertEquals(Map.of("service.name", "shop", "zone", "a,b"), environment.attributes(SOURCE));
    assertEquals(1, warnings.size());
    assertTrue(warnings.getFirst().startsWith("OTEL_EXPORTER_OTLP_TRACES_HEADERS is ignored"));
    assertTrue(Telemetry.of(null, SOURCE, Map.of("OTEL_SERVICE_NAME", "shop")).isEmpty());
  }

  @Test
  void anAddressWithoutSchemeIsRefused() {
    assertThrows(
        IllegalArgumentException.class,
        () -> new Telemetry(URI.create("localhost:4318"), SOURCE).close());
  }
}
