package dev.dcore.bench.kv;

import dev.dcore.kernel.store.KvItem;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/// Accesses our store as a cluster member that holds no replica. Reads are linearizable.
public final class MemberClient implements KvClient {
  private static final byte[] NOTHING = {};

  private final Node node;
  private final KeyValues keyValues;

  /// Joins the cluster.
  ///
  /// @param servers the connection details, in this order: a data directory for this node, the
  ///   servers' addresses, the separator `=`, and the ids of the Raft voters
  MemberClient(List<String> servers) throws NodeFailed, InterruptedException {
    this.node = node(servers, (builder, _) -> builder.withoutReplica());
    this.keyValues = node.keyValues().bytes();
  }

  /// Starts a node that joins the servers' cluster.
  ///
  /// @param role a function that takes the node's builder and the voters' ids, and configures the
  ///   node's role in the Raft group
  public static Node node(List<String> servers, BiFunction<NodeBuilder, String[], NodeBuilder> role)
      throws NodeFailed, InterruptedException {
    int split = servers.indexOf(DcoreServers.VOTERS_SEPARATOR);
    NodeBuilder node =
        Node.builder()
            .name("load-" + ProcessHandle.current().pid())
            .insecure(true)
            .seeds(servers.subList(1, split).toArray(String[]::new))
            .dataDirectory(Path.of(servers.getFirst()));
    String[] voters = servers.subList(split + 1, servers.size()).toArray(String[]::new);
    return role.apply(node, voters).start();
  }

  @Override
  public CompletableFuture<?> put(String key, byte[] value) {
    return keyValues.put(bytes(key), value);
  }

  @Override
  public CompletableFuture<byte[]> get(String key) {
    return keyValues.get(bytes(key)).thenApply(found -> found.map(KvItem::value).orElse(NOTHING));
  }

  @Override
  public void close() {
    node.close();
  }

  private static byte[] bytes(String key) {
    return key.getBytes(StandardCharsets.US_ASCII);
  }
}
