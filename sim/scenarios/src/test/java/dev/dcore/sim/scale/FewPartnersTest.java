package dev.dcore.sim.scale;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.store.LastBackup;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that what must reach every member does so without a mesh of connections.
@Tag("slow")
class FewPartnersTest {
  private static final int MEMBERS = 24;
  private static final Duration SETTLING = Duration.ofSeconds(15);

  @Test
  void nodesThatStartedAloneJoin() {
    assertConnections(
        7,
        cluster -> {
          List<Node> all = new ArrayList<>();
          for (int i = 0; i < MEMBERS; i++) {
            cluster.start(1, _ -> {});
            all.add(cluster.nodes.removeFirst());
          }
          cluster.nodes.addAll(all);
          Thread.sleep(SETTLING);
          Census census = new Census(all);
          cluster.onEach(node -> node.join(all.getFirst().address().toString()));
          cluster.awaitCertificates();
          return census;
        });
  }

  @Test
  void membersCompareTheirOptions() {
    assertConnections(
        15,
        cluster -> {
          Census census = new Census(cluster.nodes);
          cluster.start(MEMBERS, node -> node.coordinator(Coordinators.gossip()));
          return census;
        });
  }

  @Test
  void membersWithOnlySeedsDoNotPollForAStore() {
    assertConnections(
        0,
        cluster -> {
          cluster.start(MEMBERS, _ -> {});
          cluster.awaitCertificates();
          Thread.sleep(SETTLING);
          return new Census(cluster.nodes);
        });
  }

  @Test
  void timeOfTheLastBackupIsForwarded() {
    assertConnections(
        5,
        cluster -> {
          cluster.start(MEMBERS, node -> node.expect(3));
          Thread.sleep(SETTLING);
          Census census = new Census(cluster.nodes);
          // The second is for the protocol, not for handshakes.
          cluster.nodes.forEach(
              it -> cluster.simulation.network().cpu().lift(cluster.process(it).index()));
          long _ = cluster.leader().group().orElseThrow().backup(OutputStream.nullOutputStream());
          Thread.sleep(1_000);
          for (Node node : cluster.nodes) {
            for (var feature : MemberNode.of(node).features()) {
              assertFalse(
                  feature instanceof LastBackup last && last.read().taken() == 0, node.name());
            }
          }
          return census;
        });
  }

  private static void assertConnections(
      int perNodeMax, LargeCluster.Call<LargeCluster, Census> run) {
    Census.Cost cost =
        LargeCluster.simulate(
            cluster -> {
              Census census = run.on(cluster);
              Thread.sleep(SETTLING);
              return census.cost();
            });
    assertTrue(cost.connections() <= perNodeMax, cost::toString);
  }
}
