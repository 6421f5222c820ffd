package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.aggregation.Aggregation;
import dev.dcore.kernel.internal.protocols.aggregation.Summary;
import dev.dcore.kernel.internal.protocols.aggregation.Table;
import dev.dcore.node.Aggregate;
import dev.dcore.node.Aggregates;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.MemberAggregates;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Subscription;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests the aggregates API of members and clients in virtual time.
@ExtendWith(InSimulator.class)
final class AggregatesTest {
  private static final Duration SETTLE = Duration.ofSeconds(4);

  @Test
  void membersPublishAndMembersAndClientsRead() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, NodeBuilder::admin);
        DcoreClient client = DcoreClient.connect(cluster.node(2).dataDirectory())) {
      for (int i = 1; i <= 3; i++) {
        int number = i;
        Node node = cluster.node(i);
        node.tags(Map.of("zone", i == 3 ? "b" : "a"));
        Subscription _ = node.aggregates().publish("load", () -> number);
        var latency = node.aggregates().histogram("latency", Duration.ofSeconds(10));
        IntStream.rangeClosed(1, 1_000).forEach(each -> latency.accept(Math.ceil(each / 10.0)));
      }
      Thread.sleep(SETTLE);
      for (Aggregates reader : List.of(cluster.node(1).aggregates(), client.aggregates())) {
        Aggregate load = reader.get("load").orElseThrow();
        assertEquals(List.of(3, 6.0, 2.0), List.of(load.members(), load.sum(), load.mean()));
        assertTrue(load.age().isPositive() && load.age().compareTo(SETTLE) < 0, load::toString);
        Map<String, Double> zones = new TreeMap<>();
        reader.byTag("load", "zone").forEach((zone, each) -> zones.put(zone, each.max()));
        assertEquals(Map.of("a", 2.0, "b", 3.0), zones);
        Aggregate latency = reader.all().firstEntry().getValue();
        assertEquals(List.of(3, 3_000L), List.of(latency.members(), latency.count()));
        assertEquals(
            List.of(1.0, 50.0, 99.0, 100.0),
            IntStream.of(0, 50, 99, 100).mapToObj(latency::percentile).toList());
        assertEquals(Optional.empty(), reader.get("other"));
        assertEquals(Map.of(), reader.byTag("load", "rack"));
        assertThrows(IllegalArgumentException.class, () -> reader.byTag("load", "a b"));
      }

      Map<String, String> many = new TreeMap<>();
      IntStream.range(0, 16).forEach(i -> many.put("a" + i, "x"));
      cluster.node(1).tags(many);
      cluster.node(3).close();
      Thread.sleep(Duration.ofSeconds(12));
      for (Aggregates reader : List.of(cluster.node(1).aggregates(), client.aggregates())) {
        assertEquals(List.of("load"), List.copyOf(reader.all().keySet()));
        assertEquals(3, reader.get("load").orElseThrow().sum());
        DcoreException refused =
            assertThrows(DcoreException.class, () -> reader.byTag("load", "zone"));
        assertEquals(ErrorCode.LIMIT_EXCEEDED, refused.code());
      }
    }
  }

  @Test
  void aNewMemberKnowsTheNamesAndAPublisherIsNotifiedOfLosingItsName() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(2)) {
      Node old = cluster.node(1);
      cluster.kill(2);
      for (int i = 100; i < 100 + Table.NAMES_MAX; i++) {
        Subscription _ = old.aggregates().publish("n" + i, () -> 1);
      }
      Node late = cluster.restart(2).awaitUp(SETTLE);
      assertThrows(IllegalStateException.class, () -> late.aggregates().publish("a", () -> 1));
      assertEquals(Table.NAMES_MAX, late.aggregates().all().size());

      // Simulates a name that was added during a partition.
      assertTrue(counts(late, "a"));
      Thread.sleep(SETTLE);
      assertEquals(List.of(true, false), List.of(counts(old, "n226"), counts(old, "n227")));
    }
  }

  private static boolean counts(Node node, String name) {
    return node.ask(new Aggregation.Publish(name, Summary.of(1))).join();
  }

  @Test
  void aPublicationSurvivesItsSuppliersErrorAndInterrupt() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      MemberAggregates aggregates = cluster.node(1).aggregates();
      AtomicInteger calls = new AtomicInteger();
      Subscription _ =
          aggregates.publish(
              "load",
              () -> {
                if (calls.incrementAndGet() == 1) {
                  throw new NoClassDefFoundError("thrown by the test");
                }
                Thread.currentThread().interrupt();
                return 2;
              });
      Thread.sleep(SETTLE);
      assertEquals(Optional.of(2.0), aggregates.get("load").map(Aggregate::sum));
    }
  }

  @Test
  void aPublicationIsReplacedSurvivesItsSuppliersFailureAndIsBounded() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      MemberAggregates aggregates = cluster.node(1).aggregates();
      AtomicReference<String> text = new AtomicReference<>("no number");
      Subscription replaced = aggregates.publish("load", () -> 1);
      Subscription current = aggregates.publish("load", () -> Double.parseDouble(text.get()));
      Thread.sleep(SETTLE);
      assertEquals(Optional.empty(), aggregates.get("load"));
      text.set("2");
      Thread.sleep(SETTLE);
      replaced.close();
      assertEquals(2, aggregates.get("load").orElseThrow().sum());

      for (int i = 1; i < 128; i++) {
        Subscription _ = aggregates.publish("n" + i, () -> 0);
      }
      assertThrows(IllegalStateException.class, () -> aggregates.publish("more", () -> 0));
      current.close();
      assertEquals(Optional.empty(), aggregates.get("load"));
      aggregates.publish("more", () -> 0).close();
    }
  }
}
