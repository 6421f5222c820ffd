package dev.dcore.etcd;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// An in-process cluster for tests. It serves etcd's API on the loopback interface, without TLS.
/// Thread-safe.
///
/// ```java
/// try (LocalEtcd etcd = LocalEtcd.start(1);
///     Client client = Client.builder().endpoints(etcd.endpoints()).build()) {
///   client.getKVClient().put(key, value).get();
/// }
/// ```
///
/// In a JUnit test, use `@EtcdCluster` to get a cluster as a parameter.
@Api
public final class LocalEtcd implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  private final LocalCluster cluster;

  /// The etcd API server of each member. Guarded by this.
  private final List<EtcdDoor> servers = new ArrayList<>();

  private LocalEtcd(LocalCluster cluster) {
    this.cluster = cluster;
  }

  /// Starts this many members on free ports, and waits until they have a leader.
  ///
  /// @throws NodeFailed if a member does not start
  public static LocalEtcd start(int members) throws NodeFailed, InterruptedException {
    return start(members, _ -> {});
  }

  /// Like [#start(int)], but lets `configure` customize each node, as in [LocalCluster#start(int,
  /// Consumer)].
  public static LocalEtcd start(int members, Consumer<NodeBuilder> configure)
      throws NodeFailed, InterruptedException {
    LocalEtcd etcd = new LocalEtcd(LocalCluster.start(members, configure));
    try {
      for (Node node : etcd.cluster.nodes()) {
        etcd.servers.add(open(node, 0));
      }
      etcd.cluster.awaitHealthy();
      return etcd;
    } catch (NodeFailed | InterruptedException | RuntimeException e) {
      etcd.close();
      throw e;
    }
  }

  private static EtcdDoor open(Node node, int port) throws NodeFailed {
    try {
      return EtcdDoor.insecure(node, new InetSocketAddress(LOOPBACK, port));
    } catch (IOException e) {
      throw new NodeFailed(node.name() + " cannot serve etcd's API: " + e.getMessage(), e);
    }
  }

  /// Returns the members' URLs, ordered by member number. A member keeps its URL when it restarts.
  public synchronized List<URI> endpoints() {
    return servers.stream().map(EtcdDoor::endpoint).toList();
  }

  /// Returns the URL of the first member.
  public URI endpoint() {
    return endpoints().getFirst();
  }

  /// Returns the underlying cluster, through which a test can kill or partition nodes. Use
  /// [#restart] to bring a node back.
  public LocalCluster cluster() {
    return cluster;
  }

  /// Restarts a member with its data and its port. A running member is killed first.
  ///
  /// @param number the member's number, starting at 1
  public synchronized void restart(int number) throws NodeFailed, InterruptedException {
    cluster.kill(number);
    EtcdDoor old = servers.get(number - 1);
    old.close();
    servers.set(number - 1, open(cluster.restart(number), old.endpoint().getPort()));
  }

  /// Ends all faults, restarts the members that have stopped, and waits until all follow one
  /// leader.
  public synchronized void recover() throws NodeFailed, InterruptedException {
    cluster.heal();
    for (int i = 1; i <= servers.size(); i++) {
      if (!cluster.works(i)) {
        restart(i);
      }
    }
    cluster.awaitHealthy();
  }

  /// Stops all members and deletes their data.
  @Override
  public synchronized void close() {
    servers.forEach(EtcdDoor::close);
    cluster.close();
  }
}
