package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.coordinators.KvConnector;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.kernel.annotations.Internal;

/// Connects to a ZooKeeper ensemble. `ServiceLoader` finds this class when the configuration
/// selects `zookeeper` as the coordinator (the external store that holds the shared state).
@Internal
public final class ZooKeeperConnector implements KvConnector {
  @Override
  public String name() {
    return "zookeeper";
  }

  @Override
  public KvStore connect(KvServers servers) throws KvStoreFailed, InterruptedException {
    return new ZooKeeperStore(servers);
  }
}
