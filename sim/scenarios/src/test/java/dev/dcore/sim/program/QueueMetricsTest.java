package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.Dcore;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.monitoring.NodeMetrics;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("slow")
@ExtendWith(InSimulator.class)
class QueueMetricsTest {
  @Test
  void theLeaderReportsEachQueueAndAJobAgesWhileNobodyWrites() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3)) {
      JobQueue<String> mails = cluster.node(1).queue("mails", String.class);
      Dcore.await(mails.put("dies", JobOptions.DEFAULT.withAttempts(1)));
      var taken = Dcore.await(mails.take(1, Duration.ofSeconds(30), Duration.ZERO));
      Dcore.await(taken.getFirst().release(Duration.ZERO));
      Thread.sleep(Duration.ofSeconds(30));
      Dcore.await(mails.put("waits", JobOptions.DEFAULT.withKey("ann")));
      Dcore.await(mails.put("is held back", JobOptions.DEFAULT.withKey("ann")));
      Thread.sleep(Duration.ofMinutes(2));

      Map<String, Double> atLeader = gauges(cluster.node(cluster.leader()));
      assertEquals(120, atLeader.getOrDefault("oldest.age mails", 0.0), 1);
      assertEquals(1, atLeader.get("backlog mails waiting"));
      assertEquals(1, atLeader.get("backlog mails held_back"));
      assertEquals(1, atLeader.get("dead mails"));
      assertEquals(1, atLeader.get("jobs dead"));
      assertEquals(
          Map.of(
              "jobs waiting",
              1.0,
              "jobs held_back",
              1.0,
              "jobs delayed",
              0.0,
              "jobs taken",
              0.0,
              "jobs dead",
              1.0),
          gauges(cluster.node(cluster.leader() % 3 + 1)));
    }
  }

  @Test
  void theWorstQueueKeepsItsNameEvenOnALaterPage() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      Node node = cluster.node(1);
      Dcore.await(node.queue("zebra", String.class).put("oldest"));
      Thread.sleep(Duration.ofSeconds(30));
      for (int batch : List.of(0, 600)) {
        node.keyValues()
            .transact(
                tx -> {
                  for (int i = batch; i < batch + 600; i++) {
                    node.queue("q" + i, String.class).putIn(tx, "job");
                  }
                  return null;
                });
      }

      Map<String, Double> gauges = gauges(node);
      assertEquals(30, gauges.getOrDefault("oldest.age zebra", 0.0), 1);
      assertEquals(1_201 - 50, gauges.get("backlog * waiting"));
      assertEquals(51 * 7 + 5, gauges.size());
    }
  }

  /// Returns the gauges of queues, by the end of their name and the values of their labels.
  private static Map<String, Double> gauges(Node node) {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    Map<String, Double> found = new TreeMap<>();
    try (NodeMetrics metrics = new NodeMetrics(node)) {
      metrics.bindTo(registry);
      for (var meter : registry.getMeters()) {
        if (meter instanceof Gauge gauge && gauge.getId().getName().startsWith("dcore.queue.")) {
          StringBuilder name = new StringBuilder(gauge.getId().getName());
          gauge.getId().getTags().forEach(tag -> name.append(' ').append(tag.getValue()));
          found.put(name.substring("dcore.queue.".length()), gauge.value());
        }
      }
    }
    return found;
  }
}
