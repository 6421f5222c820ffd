package dev.dcore.node.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.Awaited;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.internal.base.metrics.Metric;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class NodeMetricsTest {
  @Test
  void theMetersShowThatTheNodeHasStoppedUntilTheyAreRemoved() throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    registry.counter("orders");
    try (LocalCluster cluster = LocalCluster.start(1);
        NodeMetrics metrics = new NodeMetrics(cluster.node(1))) {
      metrics.bindTo(registry);
      cluster.node(1).keyValues().put("a", "1");
      Gauge up = registry.get(Metric.PHASE.id()).tag("phase", "up").gauge();
      assertEquals(1, up.value());

      cluster.kill(1);
      assertEquals(0, Awaited.value(up::value, value -> value == 0));
    }
    assertEquals(
        List.of("orders"), registry.getMeters().stream().map(it -> it.getId().getName()).toList());
  }
}
