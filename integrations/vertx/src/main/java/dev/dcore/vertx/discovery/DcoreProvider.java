package dev.dcore.vertx.discovery;

import dev.dcore.vertx.DcoreClusterManager;
import dev.dcore.vertx.options.BusTls;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.spi.VertxServiceProvider;
import io.vertx.core.spi.cluster.ClusterManager;
import java.util.ServiceLoader;

/// Makes `buildClustered()` use a [DcoreClusterManager] if the program has no other manager. Vert.x
/// also calls this provider for instances that are not clustered, so the provider must not read any
/// configuration or start a node.
public final class DcoreProvider implements VertxServiceProvider {
  /// For the service loader.
  public DcoreProvider() {}

  @Override
  public void init(VertxBootstrap vertx) {
    if (vertx.clusterManager() == null && !findsAnotherManager()) {
      vertx.clusterManager(new DcoreClusterManager());
    }
    BusTls.offer(vertx);
  }

  /// Whether another cluster manager is on the class path. Vert.x uses the first manager it finds,
  /// so without this check the choice would depend on the class path's order.
  private static boolean findsAnotherManager() {
    return ServiceLoader.load(VertxServiceProvider.class).stream()
        .anyMatch(provider -> ClusterManager.class.isAssignableFrom(provider.type()));
  }
}
