package dev.dcore.node.internal.base.metrics;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.node.Node;
import dev.dcore.node.internal.base.Implementation;
import dev.dcore.node.monitoring.MonitoringProvider;
import dev.dcore.node.monitoring.MonitoringProvider.Meters;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// All metrics of an agent process: those of its node, its admin API and its JVM. Thread-safe.
public final class AgentMetrics {
  /// The content type of the Prometheus text format.
  public static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";

  /// The content type of OpenMetrics.
  public static final String OPEN_METRICS =
      "application/openmetrics-text; version=1.0.0; charset=utf-8";

  /// Metrics collection starts this long after startup, or at the first scrape if that is earlier.
  /// It is delayed because loading the metrics libraries takes a quarter of a second of CPU time,
  /// which would slow down the agent's start.
  private static final Duration DELAY = Duration.ofSeconds(5);

  private final Node node;

  /// The process to measure. It is empty in a simulation, where there are no JVM metrics and
  /// measuring starts only at the first scrape.
  private final Optional<ProcessHandle> process = Platform.current().process();

  private final Map<String, Timer> requests = new ConcurrentHashMap<>();
  private volatile @Nullable State state;

  private record State(PrometheusMeterRegistry registry, Meters node) {}

  public AgentMetrics(Node node) {
    this.node = node;
    CompletableFuture.delayedExecutor(
            DELAY.toMillis(), TimeUnit.MILLISECONDS, task -> Thread.startVirtualThread(task))
        .execute(
            () -> {
              if (process.isPresent() && !node.whenDown().isDone()) {
                // On the only carrier thread, loading the libraries would stall all requests.
                Thread _ = Thread.ofPlatform().daemon().name("dcore-metrics").start(this::load);
              }
            });
  }

  private void load() {
    var _ = state();
  }

  /// Returns the registry and meters, and creates them on first use.
  private State state() {
    State existing = state;
    return existing == null ? initialize() : existing;
  }

  private synchronized State initialize() {
    State existing = state;
    if (existing != null) {
      return existing;
    }
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    process.ifPresent(handle -> measureJvm(handle, registry));
    State currentState =
        new State(registry, Implementation.of(MonitoringProvider.class).meters(node, registry));
    state = currentState;
    return currentState;
  }

  @SuppressWarnings("resource") // The GC metrics live as long as the process.
  private static void measureJvm(ProcessHandle process, MeterRegistry registry) {
    // These two names violate Prometheus's conventions.
    registry
        .config()
        .meterFilter(MeterFilter.denyNameStartsWith("process.cpu.time"))
        .meterFilter(MeterFilter.denyNameStartsWith("system.cpu.count"));
    new JvmMemoryMetrics().bindTo(registry);
    new JvmGcMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    FunctionCounter.builder("process.cpu", process, AgentMetrics::processorSeconds)
        .description("Processor time that the process has used.")
        .baseUnit("seconds")
        .register(registry);
    new FileDescriptorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
  }

  private static double processorSeconds(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1_000.0;
  }

  /// Returns the registry with all metrics, for exporters. Its gauges have the values of the last
  /// [#refresh].
  public MeterRegistry registry() {
    return state().registry();
  }

  /// Updates all gauges.
  public void refresh() {
    state().node().refresh();
  }

  /// Records a request to the admin API.
  ///
  /// @param route the registered path, or empty if no route matched
  public void answered(String method, String route, int status, long tookNanos) {
    State currentState = state;
    if (currentState != null) {
      requests
          .computeIfAbsent(
              method + status + route,
              _ -> currentState.node().requests(method, route.isEmpty() ? "none" : route, status))
          .record(Duration.ofNanos(tookNanos));
    }
  }

  /// Refreshes the gauges and returns all metrics as text.
  ///
  /// @param type [#TEXT] or [#OPEN_METRICS]
  public String scrape(String type) {
    refresh();
    return state().registry().scrape(type);
  }
}
