package dev.dcore.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.LocalCluster;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// A user's test that starts nodes. Its name keeps the build from running it directly.
public class ClusterSample {
  @SimulatedTest(seeds = 2)
  void usesACluster() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, NodeBuilder::admin)) {
      Thread.sleep(3_000);
      Simulated.heal();
      try (var client = DcoreClient.connect(cluster.node(1).dataDirectory().getParent())) {
        assertEquals(3, client.members().size());
      }
    }
  }
}
