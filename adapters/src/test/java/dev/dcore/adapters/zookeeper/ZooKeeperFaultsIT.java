package dev.dcore.adapters.zookeeper;

import dev.dcore.adapters.coordinators.FaultsContract;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.kernel.testing.Needs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("real-time")
@Needs("zookeeper")
class ZooKeeperFaultsIT extends FaultsContract {
  private List<ZooKeeperProcess> servers;

  @Override
  protected List<ZooKeeperProcess> start(Path directory) throws Exception {
    servers = ZooKeeperProcess.ensemble(directory, 3, links);
    return servers;
  }

  @Override
  protected int port(int server) {
    return servers.get(server).server.port();
  }

  @Override
  protected boolean leads(int server) {
    return servers.get(server).server.status().contains("Mode: leader");
  }

  @Override
  protected KvStore connect(List<String> endpoints) throws Exception {
    return new ZooKeeperConnector().connect(KvServers.of(endpoints, "faults"));
  }
}
