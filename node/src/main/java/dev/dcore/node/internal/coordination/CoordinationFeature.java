package dev.dcore.node.internal.coordination;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.node.Coordinator;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.store.StoreFeature;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A node's connections to coordinators, such as etcd or ZooKeeper, and its [Sessions].
/// Thread-safe.
public final class CoordinationFeature implements Feature {
  /// Connects to a coordinator.
  @FunctionalInterface
  public interface Connector {
    Registry connect(Coordinator<?> coordinator) throws KvStoreFailed, InterruptedException;
  }

  private final StoreFeature store;
  private final @Nullable Coordinator<?> configured;
  private final Connector connector;
  private final Sessions sessions;

  // The open connections, keyed by the coordinator's name and location. Guarded by this.
  private final Map<String, Registry> connections = new LinkedHashMap<>();
  private boolean closed;

  /// @param configured the coordinator that stores the shared keys; null for the built-in store
  public CoordinationFeature(
      NodeContext context,
      StoreFeature store,
      @Nullable Coordinator<?> configured,
      Connector connector) {
    this.store = store;
    this.configured = configured;
    this.connector = connector;
    this.sessions =
        new Sessions(
            context.name(), store::connectShared, store::hasConsensus, store::hasKeysUpstream);
  }

  /// Returns this node's sessions in the cluster's shared key-value store.
  public Sessions sessions() {
    return sessions;
  }

  /// Connects to a coordinator, or returns the existing connection. A connection that has been
  /// closed is replaced with a new one.
  public synchronized <T extends Registry> T open(Coordinator<T> coordinator)
      throws KvStoreFailed, InterruptedException {
    if (closed) {
      throw new IllegalStateException("the node is stopped");
    }
    String key = coordinator.name() + " " + coordinator.where();
    Registry existing = connections.get(key);
    // Reuse the connection unless it is closed. Only a LinearizableStore can be closed. Its share()
    // returns false in that case, and otherwise marks it as having several users.
    if (existing != null && (!(existing instanceof LinearizableStore session) || session.share())) {
      return coordinator.type().cast(existing);
    }
    T fresh = coordinator.type().cast(connector.connect(coordinator));
    connections.put(key, fresh);
    return fresh;
  }

  @Override
  public void start() throws NodeFailed, InterruptedException {
    if (configured == null) {
      return;
    }
    try {
      Registry registry = open(configured);
      store.useCoordinator(
          configured.name(),
          registry instanceof LinearizableStore session ? session.store() : null);
    } catch (KvStoreFailed e) {
      throw new NodeFailed("the coordinator cannot be used: " + e.getMessage(), e);
    }
  }

  /// Closes the connections at shutdown. If some work is still running, its locks and leases are
  /// left to expire instead of being released.
  @Override
  public void release(boolean workEnded) {
    if (workEnded) {
      // Start revoking the leases before closing, because the revocation may need one of the
      // connections.
      CompletableFuture<?> revoked = store.revokeLeases();
      close(/* release= */ true);
      revoked.join();
    } else {
      close(/* release= */ false);
    }
  }

  @Override
  public void halt() {
    close(/* release= */ false);
  }

  /// Ends all sessions before closing any connection, because sessions may share a connection.
  private synchronized void close(boolean release) {
    closed = true;
    List<LinearizableStore> stores =
        connections.values().stream()
            .filter(LinearizableStore.class::isInstance)
            .map(LinearizableStore.class::cast)
            .toList();
    connections.clear();
    stores.forEach(release ? LinearizableStore::closeForAll : LinearizableStore::abandon);
    sessions.close(release);
    stores.forEach(each -> each.store().close());
  }
}
