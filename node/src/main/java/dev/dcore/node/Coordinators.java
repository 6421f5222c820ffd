package dev.dcore.node;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.io.internal.coordinators.KvConnector;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.io.internal.coordinators.MemoryStore;
import dev.dcore.io.internal.platform.PerProgram;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.internal.base.Implementation;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/// The coordination backends that a node can use.
///
/// | backend | where the data is | notes |
/// |---|---|---|
/// | [#memory] | in this JVM | for programs and tests in one JVM |
/// | [#gossip] | on every node, eventually consistent | no locks |
/// | [#raft] | replicated on the nodes | |
/// | [#etcd], [#zookeeper] | on existing servers | needs the module `adapters` |
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class Coordinators {
  private static final PerProgram<Map<String, MemoryStore>> IN_MEMORY =
      new PerProgram<>(ConcurrentHashMap::new);

  private Coordinators() {}

  /// Returns the coordinator that uses the cluster's own replicated store.
  public static Coordinator<LinearizableStore> raft() {
    return linearizable("raft", "", node -> Implementation.of(NodeProvider.class).raft(node));
  }

  /// Returns the leaderless coordinator, which replicates services and settings by gossip, with
  /// eventual consistency. With [NodeBuilder#sharedKeys], it also replicates keys. It cannot
  /// provide mutual exclusion.
  public static Coordinator<Registry> gossip() {
    return new Coordinator<>(
        "gossip", "", Registry.class, node -> Implementation.of(NodeProvider.class).gossip(node));
  }

  /// Returns a coordinator with an in-memory store, which is shared by all nodes in this JVM that
  /// have the same cluster label.
  public static Coordinator<LinearizableStore> memory() {
    return linearizable(
        "memory",
        "",
        node ->
            IN_MEMORY
                .get()
                .computeIfAbsent(node.cluster().label(), _ -> new MemoryStore())
                .connect());
  }

  /// Returns a coordinator by name. Use [Coordinator#require] to check its capabilities.
  ///
  /// @param name `raft`, `gossip`, `memory`, `etcd` or `zookeeper`
  /// @param endpoints the `HOST:PORT` of each server, for `etcd` and `zookeeper`
  /// @throws IllegalArgumentException for any other name
  public static Coordinator<? extends Registry> named(String name, String... endpoints) {
    return switch (name) {
      case "raft" -> raft();
      case "gossip" -> gossip();
      case "memory" -> memory();
      case "etcd" -> etcd(endpoints);
      case "zookeeper" -> zookeeper(endpoints);
      default ->
          throw new IllegalArgumentException(
              "there is no coordinator \""
                  + name
                  + "\"; choose one of: raft, gossip, memory, etcd, zookeeper");
    };
  }

  /// Returns a coordinator that uses an etcd cluster.
  ///
  /// @param endpoints the `HOST:PORT` of each server
  public static Coordinator<LinearizableStore> etcd(String... endpoints) {
    return servers("etcd", List.of(endpoints));
  }

  /// Returns a coordinator that uses a ZooKeeper ensemble.
  ///
  /// @param endpoints the `HOST:PORT` of each server
  public static Coordinator<LinearizableStore> zookeeper(String... endpoints) {
    return servers("zookeeper", List.of(endpoints));
  }

  /// Returns a coordinator for servers that require a password or certificates.
  ///
  /// @param system `etcd` or `zookeeper`
  /// @hidden
  @Internal
  public static Coordinator<LinearizableStore> servers(String system, KvServers servers) {
    return linearizable(
        system,
        servers + " " + servers.space() + " " + servers.user(),
        _ -> connect(system, servers));
  }

  private static Coordinator<LinearizableStore> servers(String system, List<String> endpoints) {
    return linearizable(
        system,
        String.join(",", endpoints),
        node -> connect(system, KvServers.of(endpoints, node.cluster().label())));
  }

  private static Coordinator<LinearizableStore> linearizable(
      String name, String where, Coordinator.Opening<KvStore> store) {
    return new Coordinator<>(
        name,
        where,
        LinearizableStore.class,
        node -> new LinearizableStore(store.open(node), node.name()));
  }

  /// Connects to etcd or ZooKeeper directly, without a node.
  ///
  /// @throws KvStoreFailed if no server responds, or the module `adapters` is missing
  /// @hidden
  @Internal
  public static KvStore connect(String system, KvServers servers)
      throws KvStoreFailed, InterruptedException {
    TreeSet<String> names = new TreeSet<>();
    for (KvConnector connector : ServiceLoader.load(KvConnector.class)) {
      if (connector.name().equals(system)) {
        return connector.connect(servers);
      }
      names.add(connector.name());
    }
    throw new KvStoreFailed(
        ErrorCode.UNSUPPORTED,
        "there is no coordinator "
            + system
            + (names.isEmpty()
                ? ": add the module dcore-adapters to the class path"
                : "; choose one of: " + String.join(", ", names)));
  }
}
