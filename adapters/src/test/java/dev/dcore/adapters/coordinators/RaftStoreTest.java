package dev.dcore.adapters.coordinators;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.node.Coordinator;
import dev.dcore.node.Coordinators;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/// Tests the store of a three-node cluster. Connections are assigned round-robin to its nodes and
/// to a member without a replica.
@Tag("real-time")
class RaftStoreTest extends LinearizableStoreContract implements RegistryContract {
  private static final AtomicInteger connections = new AtomicInteger();
  private static LocalCluster cluster;
  private static Node withoutReplica;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = LocalCluster.start(3);
    withoutReplica =
        Node.builder()
            .name("no-replica")
            .dataDirectory(directory)
            .seeds(cluster.node(1).address().toString())
            .withoutReplica()
            .start();
  }

  @AfterAll
  static void stop() {
    withoutReplica.halt();
    cluster.close();
  }

  @Override
  public Coordinator<? extends Registry> coordinator() {
    return Coordinators.named("raft");
  }

  @Override
  protected KvStore open() {
    int node = connections.incrementAndGet() % 4;
    Node member = node == 0 ? withoutReplica : cluster.node(node);
    return assertDoesNotThrow(() -> Coordinators.raft().opening().open(member).store());
  }
}
