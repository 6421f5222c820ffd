package dev.dcore.vertx;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Starts Vert.x instances on loopback, and closes them after each test.
final class Instances implements AfterEachCallback {
  private static final Duration LOOK = Duration.ofMillis(20);

  private final List<Vertx> started = new ArrayList<>();

  Vertx start(ClusterManager manager) {
    return start(manager, new VertxOptions());
  }

  Vertx start(ClusterManager manager, VertxOptions options) {
    options.getEventBusOptions().setHost("127.0.0.1");
    Vertx vertx =
        Vertx.builder().with(options).withClusterManager(manager).buildClustered().await();
    started.add(vertx);
    return vertx;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Future.join(started.stream().map(Vertx::close).toList()).await();
    started.clear();
  }

  /// Returns the instance ID for each consumer registered at `address`.
  static List<String> consumers(ClusterManager manager, String address) {
    Promise<List<RegistrationInfo>> found = Promise.promise();
    manager.getRegistrations(address, found);
    return found.future().await().stream().map(RegistrationInfo::nodeId).toList();
  }

  /// Waits for a future and returns its failure, or null if it succeeds.
  static Throwable failure(Future<?> future) {
    return future.<Throwable>transform(done -> Future.succeededFuture(done.cause())).await();
  }

  static void awaitEquals(Object expected, Callable<?> actual) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    Object last = actual.call();
    while (!Objects.equals(expected, last) && System.nanoTime() < end) {
      Thread.sleep(LOOK);
      last = actual.call();
    }
    assertEquals(expected, last);
  }
}
