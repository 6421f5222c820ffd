package dev.dcore.sim.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.sim.scale.Census.Cost;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that a node's connections and traffic stay within the same bounds at 48 and 200 members.
/// It prints the figures of `docs/operation/sizing.md`.
@Tag("slow")
@Tag("soak")
class CostPerNodeTest {
  private static final int MEMBERS = Soak.size("dcore.members", 48, 200);

  /// Under gossip every member holds every instance, which takes much longer to simulate.
  private static final int GOSSIP_MEMBERS = Math.min(MEMBERS, Soak.ON ? 100 : 24);

  /// Enough reads to span many of the periodic heartbeats, which count too.
  private static final int READS = 1_000;

  /// The traffic that a change causes has ended after this time.
  private static final Duration SETTLING = Duration.ofSeconds(15);

  private record StoreCosts(Cost start, Cost idleLeader, Cost readingLeader) {}

  @Test
  void massStartOpensFewConnectionsAndReadsInvolveOnlyVoters() {
    StoreCosts costs = LargeCluster.simulate(CostPerNodeTest::startAndRead);

    System.out.println(MEMBERS + " replicas: " + costs);
    assertAtMost(20, costs.start.connections(), "connections per node for a mass start");
    // Heartbeats continue while the reads take their time.
    double ofReads =
        1 - costs.idleLeader.messagesPerSecond() / costs.readingLeader.messagesPerSecond();
    assertAtMost(
        4, ofReads * costs.readingLeader.messages() / READS, "messages of the leader per read");
  }

  private static StoreCosts startAndRead(LargeCluster cluster) throws Exception {
    Census all = new Census(cluster.nodes);
    cluster.start(MEMBERS, node -> node.expect(3));
    cluster.awaitMembers();
    cluster.awaitCertificates();
    Thread.sleep(SETTLING);
    Cost start = all.cost();

    Node reader = cluster.nodes.getLast();
    reader.keyValues().put("key", "value");
    List<Node> leader = List.of(cluster.leader());
    Census idle = new Census(leader);
    Thread.sleep(1_000);
    Cost idleLeader = idle.cost();

    Census reading = new Census(leader);
    for (int i = 0; i < READS; i++) {
      assertEquals("value", reader.keyValues().get("key").orElseThrow());
    }
    return new StoreCosts(start, idleLeader, reading.cost());
  }

  @Test
  void nodesComeToRestAfterAllHaveUpdatedACrdt() {
    Cost idle =
        LargeCluster.simulate(
            cluster -> {
              cluster.start(MEMBERS, _ -> {});
              cluster.awaitMembers();
              cluster.onEach(node -> node.crdts().counter("all").add(1));
              cluster.awaitOnEach(
                  "the counters differ", node -> node.crdts().counter("all").get() == MEMBERS);
              Thread.sleep(SETTLING);
              return Census.ofIdle(cluster.nodes);
            });

    assertAtMost(0.4, idle.kilobytesPerSecond(), "kB/s per idle node with CRDTs");
    assertAtMost(2, idle.connections(), "connections per idle node with CRDTs");
  }

  @Test
  void healthUnderGossipNeedsNoMesh() {
    Cost idle =
        LargeCluster.simulate(
            cluster -> {
              cluster.start(GOSSIP_MEMBERS, node -> node.coordinator(Coordinators.gossip()));
              cluster.awaitMembers();
              cluster.registerServices();
              Thread.sleep(SETTLING);
              Cost cost = Census.ofIdle(cluster.nodes);
              for (Node node : cluster.nodes) {
                Catalogue all = node.services();
                assertEquals(
                    GOSSIP_MEMBERS,
                    all.services().stream().mapToInt(it -> all.healthy(it).size()).sum());
              }
              return cost;
            });

    assertAtMost(8, idle.connections(), "connections per idle node under gossip");
    assertAtMost(1.5, idle.kilobytesPerSecond(), "kB/s per idle node under gossip");
  }

  private static void assertAtMost(double limit, double actual, String unit) {
    String figure = "%.2f %s".formatted(actual, unit);
    System.out.println(figure);
    assertTrue(actual <= limit, figure + ", but the limit is " + limit);
  }
}
