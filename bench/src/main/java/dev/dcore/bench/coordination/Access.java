package dev.dcore.bench.coordination;

import dev.dcore.bench.kv.KvKind;
import dev.dcore.bench.kv.KvSystem;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.node.Coordinators;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/// The configurations that [Coordination] compares. Each combines a coordination service, such as
/// etcd, with a client library.
enum Access {
  RAFT("embedded Raft", KvKind.DCORE),
  CLIENT("Raft by our client", KvKind.DCORE),
  TMPFS_CLIENT("Raft on tmpfs by our client", KvKind.DCORE),
  ETCD("etcd by our adapter", KvKind.ETCD),
  JETCD("etcd by jetcd", KvKind.ETCD),
  ZOOKEEPER("ZooKeeper by our adapter", KvKind.ZOOKEEPER),
  CURATOR("ZooKeeper by Curator", KvKind.ZOOKEEPER),
  HAZELCAST_CLIENT("Hazelcast (nothing on disk) by its client", KvKind.HAZELCAST),
  HAZELCAST_MEMBER("Hazelcast (nothing on disk) by a lite member", KvKind.HAZELCAST);

  private final String title;
  private final KvKind servers;

  /// A process's connection to a coordination service.
  ///
  /// @param keys the code that runs each key-value workload (puts, gets or watches). Unsupported
  ///   workloads have no entry
  /// @param newSession opens a second, independent session for locks
  record Connection(Map<Load, Turn> keys, Locks locks, Callable<Locks> newSession) {}

  Access(String title, KvKind servers) {
    this.title = title;
    this.servers = servers;
  }

  /// The name shown in reports.
  String title() {
    return title;
  }

  /// The kind of servers that this client connects to.
  KvKind servers() {
    return servers;
  }

  /// Returns the name of this client's cluster. Clients with the same cluster name share servers.
  /// The `RAFT` client gets its own cluster, because it embeds a node. That node becomes a fourth
  /// replica, which would slow down the other clients.
  String cluster() {
    if (this == TMPFS_CLIENT) {
      return "tmpfs";
    }
    return this == RAFT ? "embedded" : servers.word();
  }

  /// Returns the leader's connection details, to pass to [#connect].
  List<String> leaderAddress(KvSystem system) throws TestbedFailed, InterruptedException {
    return this == CLIENT || this == TMPFS_CLIENT
        ? List.of(system.home(system.leader()).toString())
        : system.leaderConnectionDetails();
  }

  /// Connects this process to the service.
  ///
  /// @param leader the leader's connection details
  Connection connect(List<String> leader) throws Exception {
    return switch (this) {
      // Joins as a learner, because only nodes with a replica can watch.
      case RAFT ->
          connectionThrough(
              dev.dcore.bench.kv.DcoreClient.node(leader, NodeBuilder::voters)
                  .coordination(Coordinators.raft()));
      case CLIENT, TMPFS_CLIENT ->
          locksOnly(() -> locks(DcoreClient.connect(Path.of(leader.getFirst())).locks()));
      case ETCD, ZOOKEEPER -> {
        List<String> endpoints = leader.stream().map(each -> each.replace("http://", "")).toList();
        KvServers kvServers = KvServers.of(endpoints, "bench");
        yield connectionThrough(
            new LinearizableStore(Coordinators.connect(servers.word(), kvServers), title));
      }
      case JETCD ->
          new Connection(
              keys(new KeyTurns(servers.client(leader))),
              EtcdLocks.connect(leader),
              () -> EtcdLocks.connect(leader));
      case CURATOR -> {
        CuratorClient curator = new CuratorClient(leader);
        yield new Connection(keys(new KeyTurns(curator)), curator, () -> new CuratorClient(leader));
      }
      case HAZELCAST_CLIENT -> locksOnly(() -> HazelcastLocks.client(leader));
      case HAZELCAST_MEMBER -> locksOnly(() -> HazelcastLocks.member(leader));
    };
  }

  private static Connection locksOnly(Callable<Locks> session) throws Exception {
    return new Connection(Map.of(), session.call(), session);
  }

  private static Map<Load, Turn> keys(KeyTurns keys) {
    return Map.of(Load.PUTS, keys::puts, Load.GETS, keys::gets);
  }

  private static Connection connectionThrough(LinearizableStore session) {
    KvStore store = session.store();
    KeyTurns keys = new KeyTurns(new StoreClient(store));
    return new Connection(
        Map.of(Load.PUTS, keys::puts, Load.GETS, keys::gets, Load.WATCHES, new WatchTurns(store)),
        locks(session),
        () -> locks(new LinearizableStore(store, "another")));
  }

  private static Locks locks(LinearizableStore session) {
    return Locks.of(name -> session.lock(name).asJavaLock());
  }
}
