package dev.dcore.node;

import dev.dcore.io.coordinators.KvConnector;
import dev.dcore.io.coordinators.KvServers;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.MemoryStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.io.platform.PerProgram;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.coordination.GossipRegistry;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/// The coordination backends that a node can use.
///
/// | | the data is kept by | |
/// |---|---|---|
/// | [#memory] | this JVM, for programs and tests in it | |
/// | [#gossip] | each node, of itself | no locks |
/// | [#raft] | the nodes | |
/// | [#etcd], [#zookeeper] | servers that are there already | with the module `adapters` |
public final class Coordinators {
  private static final PerProgram<Map<String, MemoryStore>> IN_MEMORY =
      new PerProgram<>(ConcurrentHashMap::new);

  private Coordinators() {}

  /// The replicated store of the nodes' own group.
  public static Coordinator<LinearizableStore> raft() {
    return linearizable("raft", "", node -> node.features.store.replicated().connect());
  }

  /// The members and their tags; nothing that only one node may do can be decided by it.
  public static Coordinator<Registry> gossip() {
    return new Coordinator<>(
        "gossip",
        "",
        Registry.class,
        node -> new GossipRegistry(node.features.context, node.cluster(), node::tags));
  }

  /// One store for all nodes of this JVM whose cluster has the same label.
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

  /// The coordinator that a configuration names; [Coordinator#require] says what a program needs.
  ///
  /// @param name one of the methods here
  /// @param endpoints of `etcd` and `zookeeper`, each `HOST:PORT`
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
                  + "\"; there are: raft, gossip, memory, etcd, zookeeper");
    };
  }

  /// Servers of etcd.
  ///
  /// @param endpoints each `HOST:PORT`
  public static Coordinator<LinearizableStore> etcd(String... endpoints) {
    return servers("etcd", List.of(endpoints));
  }

  /// Servers of ZooKeeper.
  ///
  /// @param endpoints each `HOST:PORT`
  public static Coordinator<LinearizableStore> zookeeper(String... endpoints) {
    return servers("zookeeper", List.of(endpoints));
  }

  /// Servers that want passwords or certificates.
  ///
  /// @param system `etcd` or `zookeeper`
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

  /// Connects to servers without a node.
  ///
  /// @throws KvStoreFailed in one sentence: no server answers, or the module `adapters` is missing
  public static KvStore connect(String system, KvServers servers)
      throws KvStoreFailed, InterruptedException {
    TreeSet<String> names = new TreeSet<>();
    for (KvConnector each : ServiceLoader.load(KvConnector.class)) {
      if (each.name().equals(system)) {
        return each.connect(servers);
      }
      names.add(each.name());
    }
    throw new KvStoreFailed(
        ErrorCode.UNSUPPORTED,
        "there is no coordinator "
            + system
            + (names.isEmpty()
                ? ": add the module dcore-adapters to the class path"
                : "; there are: " + String.join(", ", names)));
  }
}
