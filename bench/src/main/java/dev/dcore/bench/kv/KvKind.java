package dev.dcore.bench.kv;

import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/// The stores and queues that the benchmarks compare. Each constant stands for a kind of server and
/// the client that accesses it.
public enum KvKind {
  /// Our store through a member without a replica.
  DCORE("member"),
  ETCD("etcd"),
  ZOOKEEPER("ZooKeeper"),
  JRAFT("SOFAJRaft"),
  AERON("Aeron Cluster"),
  /// Our store through a remote client.
  CLIENT("ours"),
  /// Our store through etcd's API and jetcd.
  ETCD_API("ours"),
  /// Like [#ETCD_API], with mutual TLS to the client and between the servers.
  ETCD_API_TLS("ours"),
  /// Like [#ETCD], with the same use of TLS.
  ETCD_TLS("etcd"),
  /// Our job queue through a remote client.
  QUEUE("ours"),
  NATS("NATS JetStream");

  private final String title;

  KvKind(String title) {
    this.title = title;
  }

  /// The name shown in reports.
  String title() {
    return title;
  }

  /// Returns the name of its directory and logs.
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the kind whose servers this kind uses. `CLIENT` and `QUEUE` use the servers of
  /// `DCORE`, and every other kind has its own.
  KvKind serverKind() {
    return this == CLIENT || this == QUEUE ? DCORE : this;
  }

  boolean usesTls() {
    return this == ETCD_TLS || this == ETCD_API_TLS;
  }

  KvServers servers(KvPlace place) throws TestbedFailed {
    return switch (this) {
      case DCORE, CLIENT, QUEUE -> new DcoreServers(place);
      case ETCD_API, ETCD_API_TLS -> new EtcdApiServers(place);
      case ETCD, ETCD_TLS -> new EtcdServers(place);
      case ZOOKEEPER -> new ZooKeeperServers(place);
      case JRAFT -> new JraftServers(place);
      case AERON -> new AeronServers(place);
      case NATS -> new NatsServers(place);
    };
  }

  /// Creates a client of this kind.
  ///
  /// @param servers the connection details of each server, with the leader first
  KvClient client(List<String> servers) throws Exception {
    return switch (this) {
      case DCORE -> new MemberClient(servers);
      case ETCD, ETCD_API -> EtcdClient.plain(servers);
      case ETCD_TLS, ETCD_API_TLS ->
          EtcdClient.withTls(Path.of(servers.getFirst()), servers.subList(1, servers.size()));
      case ZOOKEEPER -> new ZooKeeperClient(servers);
      case JRAFT -> new JraftClient(servers);
      case AERON -> new AeronClient(servers);
      case CLIENT -> new RemoteClient(Path.of(servers.getFirst()));
      case QUEUE -> JobLoad.start(new DcoreQueue(Path.of(servers.getFirst())));
      case NATS -> JobLoad.start(new NatsQueue(servers));
    };
  }
}
