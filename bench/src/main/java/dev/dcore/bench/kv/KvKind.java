package dev.dcore.bench.kv;

import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/// The stores and queues that the benchmarks compare. Each constant stands for a kind of server and
/// the client that accesses it.
public enum KvKind {
  DCORE("ours"),
  ETCD("etcd"),
  ZOOKEEPER("ZooKeeper"),
  RATIS("Ratis"),
  JRAFT("SOFAJRaft"),
  AERON("Aeron Cluster"),
  /// Our store through a remote client.
  CLIENT("our client"),
  /// Our store through etcd's API and jetcd.
  ETCD_API("ours"),
  /// Like [#ETCD_API], with mutual TLS to the client and between the servers.
  ETCD_API_TLS("ours"),
  /// Like [#ETCD], with the same use of TLS.
  ETCD_TLS("etcd"),
  /// Our job queue through a remote client.
  QUEUE("ours"),
  /// Like [#QUEUE], with a key for each job.
  KEYED_QUEUE("ours with 1,000 keys"),
  BEANSTALKD("beanstalkd"),
  NATS("NATS JetStream"),
  /// Hazelcast's CP subsystem, which is measured only for locks.
  HAZELCAST("Hazelcast");

  private final String title;

  KvKind(String title) {
    this.title = title;
  }

  /// Returns the third-party key-value stores that ours is compared with.
  static List<KvKind> peers() {
    return List.of(ETCD, ZOOKEEPER, RATIS, JRAFT, AERON);
  }

  /// The name shown in reports.
  String title() {
    return title;
  }

  /// Returns the name that selects this kind on the command line.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the kind whose servers this kind uses. `CLIENT` and the queues use the servers of
  /// `DCORE`, and every other kind has its own.
  KvKind serverKind() {
    return this == CLIENT || this == QUEUE || this == KEYED_QUEUE ? DCORE : this;
  }

  boolean usesTls() {
    return this == ETCD_TLS || this == ETCD_API_TLS;
  }

  KvServers servers(KvPlace place) throws TestbedFailed {
    return switch (this) {
      case DCORE, CLIENT, QUEUE, KEYED_QUEUE -> new DcoreServers(place);
      case ETCD_API, ETCD_API_TLS -> new EtcdApiServers(place);
      case ETCD, ETCD_TLS -> new EtcdServers(place);
      case ZOOKEEPER -> new ZooKeeperServers(place);
      case RATIS, JRAFT -> new PeerServers(place);
      case AERON -> new AeronServers(place);
      case BEANSTALKD -> new BeanstalkServer(place);
      case NATS -> new NatsServers(place);
      case HAZELCAST -> new HazelcastServers(place);
    };
  }

  /// Creates a client of this kind.
  ///
  /// @param servers the connection details of each server, with the leader first
  public KvClient client(List<String> servers) throws Exception {
    return switch (this) {
      case DCORE -> new DcoreClient(servers);
      case ETCD, ETCD_API -> EtcdClient.plain(servers);
      case ETCD_TLS, ETCD_API_TLS ->
          EtcdClient.withTls(Path.of(servers.getFirst()), servers.subList(1, servers.size()));
      case ZOOKEEPER -> new ZooKeeperClient(servers);
      case RATIS -> new RatisClient(servers);
      case JRAFT -> new JraftClient(servers);
      case AERON -> new AeronClient(servers);
      case CLIENT -> new RemoteClient(Path.of(servers.getFirst()));
      case QUEUE -> JobLoad.start(new DcoreQueue(Path.of(servers.getFirst()), false));
      case KEYED_QUEUE -> JobLoad.start(new DcoreQueue(Path.of(servers.getFirst()), true));
      case BEANSTALKD -> JobLoad.start(new BeanstalkQueue(Integer.parseInt(servers.getFirst())));
      case NATS -> JobLoad.start(new NatsQueue(servers));
      case HAZELCAST -> throw new IllegalArgumentException("Hazelcast is measured only for locks");
    };
  }
}
