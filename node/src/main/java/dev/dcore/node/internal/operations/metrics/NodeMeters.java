package dev.dcore.node.internal.operations.metrics;

import dev.dcore.io.internal.loop.DiskTrace;
import dev.dcore.io.internal.loop.Traffic;
import dev.dcore.kernel.internal.membership.swim.SwimTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.node.Node;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.RequestListener;
import dev.dcore.node.internal.base.metrics.Metric;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.monitoring.MonitoringProvider.Meters;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;

/// Publishes one node's metrics to a Micrometer registry. Timings and events are recorded as they
/// occur. Gauges are updated only when [#refresh] is called.
public final class NodeMeters implements Meters, Tracer, RequestListener {
  /// The histogram buckets. They range from half a millisecond, the latency of a fast disk, to the
  /// request timeout.
  private static final Duration[] BUCKETS =
      buckets(
          500,
          1_000,
          2_500,
          5_000,
          10_000,
          25_000,
          50_000,
          100_000,
          250_000,
          1_000_000,
          2_500_000,
          10_000_000);

  /// Fewer buckets for HTTP requests, because each route and status has its own histogram.
  private static final Duration[] FEW_BUCKETS = buckets(5_000, 50_000, 500_000, 5_000_000);

  /// A timer reports its maximum over the last [#MAX_WINDOWS] windows of this length, so a slow
  /// operation affects the maximum for at most 45 seconds. A latency
  /// [dev.dcore.node.internal.base.metrics.Alert] fires only after a minute, so a single slow
  /// operation never triggers it.
  private static final Duration MAX_WINDOW = Duration.ofSeconds(15);

  private static final int MAX_WINDOWS = 3;

  /// Maximum number of distinct event names; further names are counted under [#OTHERS]. The
  /// built-in protocols have fewer, but users' services may add their own.
  private static final int EVENTS_MAX = 200;

  private static final String OTHERS = "other";

  /// The counters that the kernel maintains. [#refresh] polls them along with the gauges.
  private static final List<Metric> TOTALS =
      List.of(Metric.CRDT_UPDATES, Metric.CRDT_REPAIRS, Metric.CRDT_SKEWED, Metric.CRDT_LOSSES);

  private final Node node;
  private final List<Feature> features;
  private final MeterRegistry registry;
  private final Map<Metric, MultiGauge> gauges = new EnumMap<>(Metric.class);

  /// The gauges' values. They are updated in place, so that a concurrent scrape misses no gauge.
  private Map<String, AtomicReference<Number>> values = Map.of();

  private final Map<Metric, Number> totals = new ConcurrentHashMap<>();
  private final Map<String, Counter> events = new ConcurrentHashMap<>();
  private final Map<String, Timer> probes = new ConcurrentHashMap<>();
  private final Counter probeFailures;
  private final Timer syncs;
  private final Map<String, Timer> requests = new ConcurrentHashMap<>();
  private final Set<String> refusalReasons = new HashSet<>();
  private final List<Subscription> subscriptions;

  /// All registered meters except the gauges.
  private final Queue<Meter> registered = new ConcurrentLinkedQueue<>();

  private volatile boolean removed;

  /// Registers the node's meters and starts recording.
  ///
  /// @param features the node's components, from which the gauges are read
  public NodeMeters(Node node, List<Feature> features, MeterRegistry registry) {
    this.node = node;
    this.features = features;
    this.registry = registry;
    for (Metric each : Metric.values()) {
      if (each.type() == Metric.Type.GAUGE) {
        gauges.put(each, gauge(each));
      }
    }
    Map<Metric, Number> capturedTotals = totals; // Capturing `this` would leak the node.
    TOTALS.forEach(
        each ->
            registerPolledCounter(each, _ -> capturedTotals.getOrDefault(each, 0).doubleValue()));
    this.probeFailures = track(counter(Metric.PROBE_FAILURES, registry));
    this.syncs = track(timer(Metric.DISK_SYNC, registry));
    traffic("sent", "datagram", Traffic::datagramsSent);
    traffic("received", "datagram", Traffic::datagramsReceived);
    traffic("sent", "frame", Traffic::framesSent);
    traffic("received", "frame", Traffic::framesReceived);
    this.subscriptions = List.of(node.trace(this), node.listen(this));
  }

  private static Duration[] buckets(long... micros) {
    return LongStream.of(micros)
        .mapToObj(each -> Duration.of(each, ChronoUnit.MICROS))
        .toArray(Duration[]::new);
  }

  private MultiGauge gauge(Metric metric) {
    MultiGauge.Builder builder = MultiGauge.builder(metric.id()).description(metric.meaning());
    return (metric.unit().isEmpty() ? builder : builder.baseUnit(metric.unit())).register(registry);
  }

  @Override
  public Timer requests(String method, String route, int status) {
    return timer(Metric.HTTP_REQUESTS, registry, method, route, Integer.toString(status));
  }

  private static Timer timer(Metric metric, MeterRegistry registry, String... labels) {
    return Timer.builder(metric.id())
        .description(metric.meaning())
        .tags(tags(metric, labels))
        .distributionStatisticExpiry(MAX_WINDOW)
        .distributionStatisticBufferLength(MAX_WINDOWS)
        .serviceLevelObjectives(metric == Metric.HTTP_REQUESTS ? FEW_BUCKETS : BUCKETS)
        .register(registry);
  }

  private static Counter counter(Metric metric, MeterRegistry registry, String... labels) {
    return Counter.builder(metric.id())
        .description(metric.meaning())
        .tags(tags(metric, labels))
        .register(registry);
  }

  /// Pairs the metric's label names with values.
  ///
  /// @param values the values of the metric's labels, in order
  static Tags tags(Metric metric, String... values) {
    Tags tags = Tags.empty();
    for (int i = 0; i < values.length; i++) {
      tags = tags.and(metric.labels().get(i), values[i]);
    }
    return tags;
  }

  private void traffic(String direction, String kind, Function<Traffic, Traffic.Volume> part) {
    registerPolledCounter(
        Metric.NETWORK_MESSAGES,
        source -> part.apply(source.traffic()).messages(),
        direction,
        kind);
    registerPolledCounter(
        Metric.NETWORK_BYTES, source -> part.apply(source.traffic()).bytes(), direction, kind);
  }

  private void registerPolledCounter(
      Metric metric, ToDoubleFunction<Node> value, String... labels) {
    track(
        FunctionCounter.builder(metric.id(), node, value)
            .description(metric.meaning())
            .baseUnit(metric.unit().isEmpty() ? null : metric.unit())
            .tags(tags(metric, labels))
            .register(registry));
  }

  private <M extends Meter> M track(M meter) {
    registered.add(meter);
    if (removed) {
      registry.remove(meter); // This registration raced with remove().
    }
    return meter;
  }

  /// Updates the gauges from the node, blocking for at most a few seconds. A gauge whose value is
  /// unknown is omitted.
  @Override
  public synchronized void refresh() {
    if (removed) {
      return;
    }
    Readings readings = Readings.of(node, features);
    Map<String, AtomicReference<Number>> newValues = new HashMap<>();
    gauges.forEach(
        (metric, gauge) -> {
          List<MultiGauge.Row<?>> rows = new ArrayList<>();
          for (Readings.Row row : readings.of(metric)) {
            String key = metric + String.join("\n", row.labels());
            AtomicReference<Number> value = values.getOrDefault(key, new AtomicReference<>());
            value.set(row.value());
            newValues.put(key, value);
            Tags tags = tags(metric, row.labels());
            rows.add(MultiGauge.Row.of(tags, value, holder -> holder.get().doubleValue()));
          }
          gauge.register(rows);
        });
    values = newValues;
    TOTALS.forEach(each -> readings.of(each).forEach(row -> totals.put(each, row.value())));
    for (String reason : node.refused().keySet()) {
      if (refusalReasons.add(reason)) {
        registerPolledCounter(
            Metric.NETWORK_REFUSED,
            source -> source.refused().getOrDefault(reason, 0L).doubleValue(),
            reason);
      }
    }
  }

  @Override
  public void trace(long nowNanos, TraceEvent event) {
    switch (event) {
      case SwimTrace.ProbeAnswered answered ->
          probes
              .computeIfAbsent(answered.path(), path -> track(timer(Metric.PROBES, registry, path)))
              .record(Duration.ofNanos(answered.rttNanos()));
      case SwimTrace.ProbeFailed _ -> probeFailures.increment();
      case DiskTrace.DiskSynced(String _, long nanos) -> syncs.record(Duration.ofNanos(nanos));
      default -> {
        if (event.level().compareTo(TraceEvent.Level.NOTABLE) >= 0) {
          count(event.name());
        }
      }
    }
  }

  private void count(String event) {
    boolean fits = events.containsKey(event) || events.size() < EVENTS_MAX;
    events
        .computeIfAbsent(
            fits ? event : OTHERS, name -> track(counter(Metric.EVENTS, registry, name)))
        .increment();
  }

  @Override
  public void answered(boolean write, Outcome outcome, long tookNanos) {
    String kind = write ? "write" : "read";
    String outcomeLabel =
        switch (outcome) {
          case Outcome.Ok _ -> "done";
          case Outcome.Rejected _ -> "refused";
          case Outcome.Indeterminate _ -> "unknown";
        };
    requests
        .computeIfAbsent(
            kind + " " + outcomeLabel,
            _ -> track(timer(Metric.STORE_REQUESTS, registry, kind, outcomeLabel)))
        .record(Duration.ofNanos(tookNanos));
  }

  @Override
  public synchronized void remove() {
    close();
    removed = true;
    gauges.values().forEach(gauge -> gauge.register(List.of()));
    registered.forEach(registry::remove);
  }

  @Override
  public void close() {
    subscriptions.forEach(Subscription::close);
  }
}
