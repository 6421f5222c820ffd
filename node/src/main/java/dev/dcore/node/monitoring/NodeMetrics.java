package dev.dcore.node.monitoring;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.Node;
import dev.dcore.node.internal.base.Implementation;
import dev.dcore.node.monitoring.MonitoringProvider.Meters;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Binds a node's metrics to the Micrometer registry of the program that embeds the node:
///
/// ```java
/// new NodeMetrics(node).bindTo(registry);
/// ```
///
/// It registers every `Metric` except those of the admin API. Counters start at the time of
/// binding. Gauges are updated every ten seconds, and a last time when the node stops. Thread-safe.
@Api
public final class NodeMetrics implements MeterBinder, AutoCloseable {
  private static final Duration PERIOD = Duration.ofSeconds(10);

  private final Node node;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /// Creates a binder for one node. Nothing is measured until [#bindTo] is called.
  public NodeMetrics(Node node) {
    this.node = node;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Meters meters = Implementation.of(MonitoringProvider.class).meters(node, registry);
    var _ = closed.thenRun(meters::remove);
    refresh(meters);
    Thread.ofVirtual().name("dcore-metrics").start(() -> refreshPeriodically(meters));
  }

  private void refreshPeriodically(Meters meters) {
    CompletableFuture<?> stopSignal = CompletableFuture.anyOf(node.whenDown(), closed);
    try (meters) {
      for (boolean last = false; !last; refresh(meters)) {
        last = isDoneWithinPeriod(stopSignal);
      }
    } catch (InterruptedException _) {
      // The program is exiting.
    }
  }

  private static boolean isDoneWithinPeriod(CompletableFuture<?> stopSignal)
      throws InterruptedException {
    try {
      stopSignal.get(PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException _) {
      // The node has failed, or the period has elapsed. isDone() below tells which.
    }
    return stopSignal.isDone();
  }

  private static void refresh(Meters meters) {
    try {
      meters.refresh();
    } catch (IllegalStateException _) {
      // The node is overloaded or stopping, and the gauges keep their values until the next period.
    }
  }

  /// Removes this node's meters from all registries that they were bound to. Another node can then
  /// register meters with the same names.
  @Override
  public void close() {
    closed.complete(null);
  }
}
