package dev.dcore.adapters.zookeeper;

import dev.dcore.adapters.coordinators.LinearizableStoreContract;
import dev.dcore.adapters.coordinators.RegistryContract;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.Coordinator;
import dev.dcore.node.Coordinators;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/// Runs the store contract against ZooKeeper servers from the installed system package.
@Tag("real-time")
@Needs("zookeeper")
@ExtendWith(SharedServers.Resolver.class)
class ZooKeeperStoreIT extends LinearizableStoreContract implements RegistryContract {
  private static SharedServers servers;

  @BeforeAll
  static void use(SharedServers shared) {
    servers = shared;
  }

  @Override
  public Coordinator<? extends Registry> coordinator() {
    return Coordinators.named("zookeeper", servers.endpoints().toArray(String[]::new));
  }

  @Override
  public boolean isExternal() {
    return true;
  }

  @Override
  protected KvStore open() throws Exception {
    return servers.connect("contract");
  }
}
