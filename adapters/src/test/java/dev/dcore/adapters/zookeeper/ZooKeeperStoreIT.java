package dev.dcore.adapters.zookeeper;

import dev.dcore.adapters.coordinators.LinearizableStoreContract;
import dev.dcore.adapters.coordinators.Links;
import dev.dcore.adapters.coordinators.RegistryContract;
import dev.dcore.io.coordinators.KvServers;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.Coordinator;
import dev.dcore.node.Coordinators;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.io.TempDir;

/// The contract of stores, on servers of the installed package.
@Order(1)
@Needs("zookeeper")
class ZooKeeperStoreIT extends LinearizableStoreContract implements RegistryContract {
  private static final Links LINKS = new Links();

  private static List<ZooKeeperProcess> servers;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    servers = ZooKeeperProcess.ensemble(directory, SERVERS, LINKS);
  }

  @AfterAll
  static void stop() throws Exception {
    for (ZooKeeperProcess each : servers) {
      each.kill();
    }
    LINKS.close();
  }

  private static List<String> endpoints() {
    return servers.stream().map(each -> each.server.endpoint()).toList();
  }

  @Override
  public Coordinator<? extends Registry> coordinator() {
    return Coordinators.named("zookeeper", endpoints().toArray(String[]::new));
  }

  @Override
  protected KvStore open() throws Exception {
    return new ZooKeeperConnector().connect(KvServers.of(endpoints(), "test"));
  }
}
