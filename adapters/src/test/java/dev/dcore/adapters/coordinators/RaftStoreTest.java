package dev.dcore.adapters.coordinators;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.node.Coordinator;
import dev.dcore.node.Coordinators;
import dev.dcore.node.LocalCluster;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/// Tests the store of a three-node cluster. Connections are assigned to the nodes round-robin.
@Tag("real-time")
class RaftStoreTest extends LinearizableStoreContract implements RegistryContract {
  private static final AtomicInteger connections = new AtomicInteger();
  private static LocalCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = LocalCluster.start(3);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Override
  public Coordinator<? extends Registry> coordinator() {
    return Coordinators.named("raft");
  }

  @Override
  @SuppressWarnings("deprecation") // The contract needs connections that it can close.
  protected KvStore open() {
    int node = 1 + connections.incrementAndGet() % 3;
    return cluster.node(node).group().orElseThrow().connect();
  }
}
