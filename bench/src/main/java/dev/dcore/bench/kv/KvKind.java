package dev.dcore.bench.kv;

import dev.dcore.testbed.process.TestbedFailed;
import java.util.List;
import java.util.Locale;

/// The stores that are measured beside each other.
public enum KvKind {
  DCORE("ours"),
  ETCD("etcd"),
  ZOOKEEPER("ZooKeeper"),
  RATIS("Ratis"),
  JRAFT("SOFAJRaft");

  private final String title;

  KvKind(String title) {
    this.title = title;
  }

  /// For people.
  String title() {
    return title;
  }

  /// On the command line.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  KvServers servers(KvPlace place) throws TestbedFailed {
    return switch (this) {
      case DCORE -> new DcoreServers(place);
      case ETCD -> new EtcdServers(place);
      case ZOOKEEPER -> new ZooKeeperServers(place);
      case RATIS, JRAFT -> new PeerServers(place);
    };
  }

  /// @param servers where they answer clients, the leader first
  public KvClient client(List<String> servers) throws Exception {
    return switch (this) {
      case DCORE -> new DcoreClient(servers);
      case ETCD -> new EtcdClient(servers);
      case ZOOKEEPER -> new ZooKeeperClient(servers);
      case RATIS -> new RatisClient(servers);
      case JRAFT -> new JraftClient(servers);
    };
  }
}
