package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Registry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The coordinators that a node is connected to.
final class Coordination implements AutoCloseable {
  private final Map<String, Registry> opened = new LinkedHashMap<>();
  private @Nullable Configuration configuration;
  private @Nullable Catalogue catalogue;
  private boolean closed;

  synchronized <T extends Registry> T open(Node node, Coordinator<T> coordinator)
      throws KvStoreFailed, InterruptedException {
    if (closed) {
      throw new IllegalStateException("the node is stopped");
    }
    String key = coordinator.name() + " " + coordinator.where();
    Registry before = opened.get(key);
    if (before != null && (!(before instanceof LinearizableStore store) || store.share())) {
      return coordinator.type().cast(before);
    }
    T fresh = coordinator.opening().open(node);
    opened.put(key, fresh);
    return fresh;
  }

  /// The configuration in the node's own coordinator.
  synchronized Configuration configuration(Node node) {
    if (closed) {
      throw new IllegalStateException("the node is stopped");
    }
    Configuration begun = configuration;
    if (begun == null || begun.store().isClosed()) {
      begun = new Configuration(node.sharedKeyValues().store(), node.name());
      configuration = begun;
    }
    return begun;
  }

  /// The service catalogue, in the store that has [Node#sharedKeyValues].
  synchronized Catalogue catalogue(Node node) throws KvStoreFailed, InterruptedException {
    LinearizableStore store = open(node, Coordinators.own());
    Catalogue known = catalogue;
    if (known == null) {
      known = new Catalogue(node.name(), node.address().host(), store);
      catalogue = known;
    }
    return known;
  }

  /// Stops without telling any store.
  void abandon() {
    end(LinearizableStore::abandon);
  }

  @Override
  public void close() {
    end(LinearizableStore::closeForAll);
  }

  private synchronized void end(Consumer<LinearizableStore> how) {
    closed = true;
    if (configuration != null) {
      how.accept(configuration.store());
      configuration = null;
    }
    if (catalogue != null) {
      catalogue.close();
    }
    List<LinearizableStore> stores =
        opened.values().stream()
            .filter(LinearizableStore.class::isInstance)
            .map(LinearizableStore.class::cast)
            .toList();
    stores.forEach(how);
    stores.forEach(each -> each.store().close()); // Two of them may share one.
    opened.clear();
  }
}
