package dev.dcore.vertx;

import dev.dcore.node.Dcore;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.testbed.process.Child;
import io.vertx.core.Completable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.impl.VertxImpl;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.tests.eventbus.ClusteredEventBusTest;
import io.vertx.tests.eventbus.ClusteredEventBusWithSSLTest;
import io.vertx.tests.eventbus.FaultToleranceTest;
import io.vertx.tests.eventbus.FaultToleranceVerticle;
import io.vertx.tests.eventbus.NodeInfoTest;
import io.vertx.tests.eventbus.WrappedClusterManager;
import io.vertx.tests.ha.ComplexHATest;
import io.vertx.tests.ha.HATest;
import io.vertx.tests.shareddata.ClusteredAsyncMapTest;
import io.vertx.tests.shareddata.ClusteredAsynchronousLockTest;
import io.vertx.tests.shareddata.ClusteredSharedCounterTest;
import io.vertx.tests.tracing.ClusteredEventBusTracerTest;
import io.vertx.tests.tracing.ClusteredEventBusTracingTest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.Test;

/// Vert.x's own JUnit 4 suites, adapted to our cluster manager and run by [InheritedSuitesTest].
/// All tests share one store. Each test has its own Vert.x cluster, whose instances are assigned to
/// the nodes round-robin.
public final class Inherited {
  private static final AtomicInteger MANAGERS = new AtomicInteger();
  private static volatile LocalCluster nodes;
  private static volatile String cluster;

  private Inherited() {}

  /// Prepares the next test.
  ///
  /// @return how many managers were created since the last call
  static int use(LocalCluster store, String name) {
    nodes = store;
    cluster = name;
    return MANAGERS.getAndSet(0);
  }

  private static ClusterManager manager() {
    int node = 1 + MANAGERS.getAndIncrement() % nodes.nodes().size();
    return new DcoreClusterManager(nodes.node(node), cluster);
  }

  public static class EventBus extends ClusteredEventBusTest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }
  }

  public static class EventBusWithTls extends ClusteredEventBusWithSSLTest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }
  }

  public static class Tracer extends ClusteredEventBusTracerTest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }
  }

  /// These tests send without waiting for the consumer's `completion()`, which works only with
  /// Vert.x's fake manager. To compensate, lookups here wait for pending registrations.
  public static class Tracing extends ClusteredEventBusTracingTest {
    private final List<Future<Void>> registrations = new CopyOnWriteArrayList<>();

    @Override
    protected ClusterManager getClusterManager() {
      return new WrappedClusterManager(manager()) {
        @Override
        public void addRegistration(String address, RegistrationInfo info, Completable<Void> done) {
          Future<Void> added = Future.future(it -> super.addRegistration(address, info, it));
          registrations.add(added.onComplete(done));
        }

        @Override
        public void getRegistrations(String address, Completable<List<RegistrationInfo>> lookup) {
          Future.all(registrations).onComplete(_ -> super.getRegistrations(address, lookup));
        }
      };
    }
  }

  public static class NodeInfos extends NodeInfoTest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }
  }

  public static class Maps extends ClusteredAsyncMapTest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }
  }

  public static class Counters extends ClusteredSharedCounterTest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }
  }

  @SuppressWarnings("JUnitMethodInvoked") // The override extends the inherited test.
  public static class Failover extends HATest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }

    /// Waits for the failover to complete by taking the monitor that it holds. Vert.x's test
    /// returns as soon as the verticle is running again, but also asserts that the rest of the
    /// failover succeeds, which closing the instance would prevent.
    @Test
    @Override
    public void testFailureInFailover() throws Exception {
      super.testFailureInFailover();
      synchronized (((VertxImpl) vertx2).haManager()) {
        assertEquals(1, vertx2.deploymentIDs().size());
      }
    }
  }

  public static class ComplexFailover extends ComplexHATest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }
  }

  /// Also runs the two tests that Vert.x ignores because its own fake manager fails them.
  @SuppressWarnings("JUnitMethodInvoked") // An override is the way to drop an inherited @Ignore.
  public static class Locks extends ClusteredAsynchronousLockTest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }

    @Test
    @Override
    public void testLockReleasedForClosedNode() throws Exception {
      super.testLockReleasedForClosedNode();
    }

    @Test
    @Override
    public void testLockReleasedForKilledNode() throws Exception {
      super.testLockReleasedForKilledNode();
    }
  }

  /// The external processes that this suite kills connect to the nodes as clients.
  public static class FaultTolerance extends FaultToleranceTest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }

    @Override
    protected Process startExternalNode(int id) throws Exception {
      return new ProcessBuilder(
              Child.ofJdk("java"),
              "-XX:TieredStopAtLevel=1",
              "-XX:+UseSerialGC",
              "-cp",
              System.getProperty("java.class.path"),
              Inherited.class.getName(),
              nodes.node(1 + id).dataDirectory().toString(),
              cluster,
              new JsonObject().put("id", id).put("addressesCount", ADDRESSES_COUNT).encode())
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .redirectError(ProcessBuilder.Redirect.INHERIT)
          .start();
    }
  }

  /// Runs an external process for [FaultTolerance]. It exits when its standard input closes, so it
  /// cannot outlive the test's JVM.
  public static void main(String[] arguments) throws Exception {
    Dcore client = DcoreClient.connect(Path.of(arguments[0]));
    DeploymentOptions options = new DeploymentOptions().setConfig(new JsonObject(arguments[2]));
    new Instances()
        .start(new DcoreClusterManager(client, arguments[1]))
        .deployVerticle(new FaultToleranceVerticle(), options)
        .await();
    int _ = System.in.read();
    System.exit(0);
  }
}
