package dev.dcore.etcd;

import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.node.internal.etcd.EtcdMembers.Figures;
import dev.dcore.node.internal.etcd.EtcdService;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The metrics of the etcd-compatible server. A metric that has an equivalent in etcd uses etcd's
/// name and labels.
///
/// Label values are method names from [Methods] or status codes, never text from a client. The
/// server's event loop updates the metrics, and any thread may read them.
final class EtcdMetrics {
  /// etcd's latency buckets, plus two smaller ones.
  private static final Duration[] BUCKETS =
      LongStream.of(
              1_000,
              2_500,
              5_000,
              10_000,
              25_000,
              50_000,
              100_000,
              250_000,
              500_000,
              1_000_000,
              2_500_000,
              5_000_000,
              10_000_000)
          .mapToObj(micros -> Duration.ofNanos(1_000 * micros))
          .toArray(Duration[]::new);

  /// How long the replica's statistics are cached, so that one scrape queries the replica only
  /// once.
  private static final Duration CACHE_TIME = Duration.ofMillis(100);

  /// A scrape waits this long for the replica, and then reports the cached statistics.
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);

  final AtomicLong connections = new AtomicLong();
  final AtomicLong connectionsRefused = new AtomicLong();

  private final AtomicLong bytesReceived = new AtomicLong();
  private final AtomicLong bytesSent = new AtomicLong();
  private final AtomicLong watchStreams = new AtomicLong();
  private final SharedTask<String> page;

  /// The meters of each method, by name. Confined to the port's loop.
  private final Map<String, MethodMeters> metersByMethod = new HashMap<>();

  // The registries that receive the meters. Guarded by this. Micrometer's `CompositeMeterRegistry`
  // is not used, because it would log a warning for each registry that is added late.
  private final List<MeterRegistry> registries = new ArrayList<>();
  private final List<Function<MeterRegistry, Meter>> meters = new ArrayList<>();
  private final List<Runnable> removals = new ArrayList<>();

  EtcdMetrics(EtcdService service) {
    // Create the registry in the background, because loading Prometheus would delay startup.
    CompletableFuture<PrometheusMeterRegistry> prometheus =
        CompletableFuture.supplyAsync(() -> addPrometheus(service), Thread::startVirtualThread);
    page = new SharedTask<>(() -> prometheus.join().scrape());
    addPort(service);
    addReplica(service);
  }

  private PrometheusMeterRegistry addPrometheus(EtcdService service) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    // These two values are really gauges. But etcd's names for them end in `_total`, and the
    // Prometheus library allows that suffix only for counters, so they are registered as counters.
    // They are left out of other registries, whose exporters would mistake a decrease for a
    // restart.
    FunctionCounter.builder("etcd.debugging.mvcc.watch.stream", watchStreams, AtomicLong::get)
        .description("Open watch streams.")
        .register(registry);
    FunctionCounter.builder("etcd.debugging.mvcc.watcher", service, EtcdService::watchCount)
        .description("Watches in all streams.")
        .register(registry);
    bindTo(registry);
    return registry;
  }

  private void addPort(EtcdService service) {
    gauge("dcore.etcd.connections", "Open connections.", connections::get);
    counter(
        "dcore.etcd.connections.refused",
        "Connections closed because of the connection or memory limit.",
        Tags.empty(),
        connectionsRefused);
    counter(
        "etcd.network.client.grpc.received.bytes",
        "Total size of the requests received.",
        Tags.empty(),
        bytesReceived);
    counter(
        "etcd.network.client.grpc.sent.bytes",
        "Total size of the responses sent.",
        Tags.empty(),
        bytesSent);
    gauge("dcore.etcd.watch.streams", "Open watch streams.", watchStreams::get);
    gauge("dcore.etcd.watches", "Watches in all streams.", service::watchCount);
    add(
        Gauge.builder("etcd.server.version", () -> 1)
                .description("The version of etcd that the server reports.")
                .tag("server_version", EtcdService.VERSION)
            ::register);
  }

  private void addReplica(EtcdService service) {
    CachedQuery<Integer> leases = new CachedQuery<>(service::leaseCount);
    CachedQuery<Figures> figures = new CachedQuery<>(service.members()::figures);
    gauge(
        "dcore.etcd.leases",
        "Leases that were granted through etcd's API.",
        leases.of(count -> count));
    gauge(
        "etcd.server.has.leader",
        "1 if the member has a leader, else 0.",
        () -> service.hasLeader() ? 1 : 0);
    gauge(
        "etcd.server.is.leader",
        "1 if the member is the leader, else 0.",
        figures.of(stats -> stats.leads() ? 1 : 0));
    counter(
        "etcd.server.leader.changes.seen",
        "Leaders that the member has seen.",
        figures.of(Figures::leaderChanges));
    counter(
        "etcd.server.proposals.committed",
        "Index of the last committed entry.",
        figures.of(stats -> stats.status().raftIndex()));
    counter(
        "etcd.server.proposals.applied",
        "Index of the last applied entry.",
        figures.of(stats -> stats.status().raftAppliedIndex()));
    gauge(
        "etcd.debugging.mvcc.current.revision",
        "Revision of the replica.",
        figures.of(stats -> stats.status().revision()));
    Supplier<Number> size = figures.of(stats -> stats.status().dbSize());
    gauge("etcd.mvcc.db.total.size.in.bytes", "Size of the store.", size);
    gauge(
        "etcd.mvcc.db.total.size.in.use.in.bytes",
        "Bytes in use. Always equal to the total size of the store.",
        size);
    gauge(
        "etcd.server.quota.backend.bytes",
        "Size above which the store refuses new data.",
        figures.of(Figures::capacityBytes));
  }

  private void gauge(String name, String description, Supplier<Number> value) {
    add(Gauge.builder(name, value).description(description)::register);
  }

  private void counter(String name, String description, Supplier<Number> value) {
    // A registry holds only a weak reference to a counter's state object. So capture `value` in the
    // lambda instead, where it cannot be garbage-collected.
    add(
        FunctionCounter.builder(name, this, _ -> value.get().doubleValue()).description(description)
            ::register);
  }

  private void counter(String name, String description, Tags tags, AtomicLong value) {
    add(
        FunctionCounter.builder(name, value, AtomicLong::get).description(description).tags(tags)
            ::register);
  }

  /// Adds the meters to a registry. Its counters will include the calls that were made before now,
  /// but its latency histograms will not.
  synchronized void bindTo(MeterRegistry registry) {
    registries.add(registry);
    meters.forEach(meter -> register(meter, registry));
  }

  private synchronized void add(Function<MeterRegistry, Meter> meter) {
    meters.add(meter);
    registries.forEach(registry -> register(meter, registry));
  }

  private void register(Function<MeterRegistry, Meter> meter, MeterRegistry registry) {
    Meter registered = meter.apply(registry);
    removals.add(() -> registry.remove(registered));
  }

  /// Removes the meters from all registries.
  synchronized void close() {
    removals.forEach(Runnable::run);
    removals.clear();
    meters.clear();
  }

  /// Returns all metrics in Prometheus's text format.
  CompletableFuture<String> scrape() {
    return page.run();
  }

  /// Returns the meters of a method, or null if the method has no name.
  @Nullable MethodMeters methodMeters(Method method) {
    return method.name().isEmpty()
        ? null
        : metersByMethod.computeIfAbsent(method.name(), _ -> new MethodMeters(method));
  }

  /// The meters of one method, registered at its first call. Confined to the port's loop.
  final class MethodMeters {
    private final AtomicLong started = new AtomicLong();
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong responses = new AtomicLong();
    private final Map<Code, AtomicLong> handled = new EnumMap<>(Code.class);
    private final Tags tags;
    private final List<Timer> latencies = new CopyOnWriteArrayList<>();
    private final boolean isWatchMethod;

    private MethodMeters(Method method) {
      String[] name = method.name().split("/", 2);
      String type =
          switch (method.kind()) {
            case UNARY -> "unary";
            case RESPONSE_STREAM -> "server_stream";
            case BOTH_STREAM -> "bidi_stream";
          };
      tags = Tags.of("grpc_type", type, "grpc_service", name[0], "grpc_method", name[1]);
      isWatchMethod = name[0].equals("etcdserverpb.Watch");
      counter("grpc.server.started", "Calls that have begun.", tags, started);
      counter("grpc.server.msg.received", "Request messages received.", tags, requests);
      counter("grpc.server.msg.sent", "Response messages sent.", tags, responses);
      add(this::addLatency);
    }

    private Timer addLatency(MeterRegistry registry) {
      Timer latency =
          Timer.builder("grpc.server.handling")
              .description("Time from the start of a call to its end.")
              .tags(tags)
              .serviceLevelObjectives(BUCKETS)
              .register(registry);
      latencies.add(latency);
      return latency;
    }

    void onStart() {
      started.incrementAndGet();
      if (isWatchMethod) {
        watchStreams.incrementAndGet();
      }
    }

    /// Counts a call that was refused unread. It has no latency.
    void onShed() {
      started.incrementAndGet();
      countEnd(Code.RESOURCE_EXHAUSTED);
    }

    void onRequest(int bytes) {
      requests.incrementAndGet();
      bytesReceived.addAndGet(bytes);
    }

    void onResponse(int bytes) {
      responses.incrementAndGet();
      bytesSent.addAndGet(bytes);
    }

    void onEnd(Code code, long tookNanos) {
      countEnd(code);
      latencies.forEach(each -> each.record(tookNanos, TimeUnit.NANOSECONDS));
      if (isWatchMethod) {
        watchStreams.decrementAndGet();
      }
    }

    private void countEnd(Code code) {
      handled.computeIfAbsent(code, this::addCode).incrementAndGet();
    }

    private AtomicLong addCode(Code code) {
      AtomicLong count = new AtomicLong();
      counter(
          "grpc.server.handled",
          "Calls that have ended.",
          tags.and("grpc_code", Status.goName(code)),
          count);
      return count;
    }
  }

  /// A cached query of the replica, which the scraping thread refreshes.
  private static final class CachedQuery<T> {
    private final Supplier<CompletableFuture<T>> query;

    // The result of the last successful query, or null if there is none. Guarded by this.
    private @Nullable T cachedResult;
    private long lastQueryNanos = System.nanoTime() - CACHE_TIME.toNanos();

    CachedQuery(Supplier<CompletableFuture<T>> query) {
      this.query = query;
    }

    /// Returns a gauge for one part of the result. Its value is NaN until the first query succeeds.
    Supplier<Number> of(ToLongFunction<T> part) {
      return () -> {
        T result = refreshAndGet();
        return result == null ? Double.NaN : (double) part.applyAsLong(result);
      };
    }

    private synchronized @Nullable T refreshAndGet() {
      if (System.nanoTime() - lastQueryNanos >= CACHE_TIME.toNanos()) {
        try {
          cachedResult =
              query.get().orTimeout(QUERY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
        } catch (CompletionException _) {
          // Keep the cached result. The node is overloaded, has stopped, or is still catching up.
        }
        lastQueryNanos = System.nanoTime();
      }
      return cachedResult;
    }
  }
}
