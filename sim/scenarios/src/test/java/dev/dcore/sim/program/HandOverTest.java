package dev.dcore.sim.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.internal.recipes.resources.ResourceKeys;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.Node;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.ResourceRequest;
import dev.dcore.node.ResourceView;
import dev.dcore.node.Resources;
import dev.dcore.node.TextKeyValues;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests handing over resources and shares whose handlers are slow to stop.
@ExtendWith(InSimulator.class)
final class HandOverTest {
  private static final Duration TIME = Duration.ofSeconds(60);

  private final BlockingQueue<String> said = new LinkedBlockingQueue<>();
  private final Semaphore mayStop = new Semaphore(0);
  private final Map<String, OwnedResource> started = new ConcurrentHashMap<>();

  /// Counts requests. A "hang" request blocks until it is interrupted, and is still counted.
  private final class Counter implements ResourceHandler {
    private final String node;
    private final AtomicInteger count = new AtomicInteger();

    Counter(String node) {
      this.node = node;
    }

    @Override
    public void start(OwnedResource resource, byte[] state) {
      count.set(state.length == 0 ? 0 : Integer.parseInt(new String(state, UTF_8)));
      started.put(node, resource);
    }

    @Override
    public byte[] stop(OwnedResource resource) {
      said.add("stops");
      mayStop.acquireUninterruptibly();
      return String.valueOf(count.get()).getBytes(UTF_8);
    }

    @Override
    public Object handle(OwnedResource resource, ResourceRequest request) throws Exception {
      if (request.as(String.class).equals("hang")) {
        said.add("hangs");
        assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
        said.add("request ends");
      }
      return count.incrementAndGet();
    }
  }

  /// Starts a counter on n2 and sends it one request.
  ///
  /// @return the `Resources` handle of n1
  private Resources counterOnSecond(LocalCluster cluster) throws Exception {
    cluster.node(2).resources().type("t", new Counter("n2"));
    Resources resources = cluster.node(1).resources();
    cluster.node(2).resources().create("r", ResourceSpec.of("t"));
    assertEquals(1, ask(resources, "count").get());
    resources.type("t", new Counter("n1"));
    return resources;
  }

  private static CompletableFuture<Integer> ask(Resources resources, String what) {
    return resources.request("r", what, Integer.class, TIME);
  }

  private static LocalCluster start(Duration stopTimeout) throws Exception {
    return LocalCluster.start(3, node -> node.stopTimeout(stopTimeout));
  }

  @Test
  void aRequestThatOutlastsAMoveEndsBeforeTheStopAndIsIndeterminate() throws Exception {
    try (LocalCluster cluster = start(Duration.ZERO)) {
      Resources resources = counterOnSecond(cluster);
      CompletableFuture<Integer> slow = ask(resources, "hang");
      assertEquals("hangs", said.take());

      KvStoreFailed unfinished = assertThrows(KvStoreFailed.class, () -> resources.move("r", "n1"));
      assertTrue(unfinished.indeterminate(), unfinished.getMessage());
      assertEquals(List.of("request ends", "stops"), List.of(said.take(), said.take()));
      Throwable failure = assertThrows(ExecutionException.class, slow::get).getCause();
      assertTrue(assertInstanceOf(MessageFailed.class, failure).indeterminate());

      mayStop.release();
      assertEquals(3, ask(resources, "count").get());
      assertFalse(started.get("n2").held());
    }
  }

  @Test
  void aNodeThatClosesKeepsTheStateOfAStopThatOutlastsItsTime() throws Exception {
    try (LocalCluster cluster = start(Duration.ofMillis(200))) {
      cluster
          .node(2)
          .resources()
          .type(
              "t",
              new ResourceHandler() {
                @Override
                public void start(OwnedResource resource, byte[] state) {}

                @Override
                public byte[] stop(OwnedResource resource) {
                  said.add("stops");
                  assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
                  return "5".getBytes(UTF_8);
                }
              });
      cluster.node(2).resources().create("r", ResourceSpec.of("t"));
      Resources resources = cluster.node(1).resources();
      resources.type("t", new Counter("n1"));
      Resources leaving = cluster.node(2).resources();
      assertThrows(KvStoreFailed.class, () -> leaving.move("r", "n1"));
      assertEquals("stops", said.take());

      cluster.node(2).close();

      assertEquals(6, ask(resources, "count").get());
    }
  }

  @Test
  void aNodeThatClosesStoresTheStateThatNoOtherTakesYet() throws Exception {
    try (LocalCluster cluster = start(TIME)) {
      Resources second = cluster.node(2).resources();
      second.type("t", new Counter("n2"));
      second.create("r", ResourceSpec.of("t"));
      assertEquals(1, ask(second, "count").get());
      mayStop.release();

      cluster.node(2).close();

      var saved = ResourceKeys.state("r");
      KvStore store = cluster.node(1).keyValues().bytes().store();
      assertEquals("1", new String(StoreCalls.get(store, saved).orElseThrow().value(), UTF_8));
    }
  }

  @Test
  void aHandlerThatClosesItsNodeDoesNotWaitForItself() throws Exception {
    try (LocalCluster cluster = start(Duration.ofDays(1))) {
      Node second = cluster.node(2);
      second
          .resources()
          .type(
              "t",
              new ResourceHandler() {
                @Override
                public void start(OwnedResource resource, byte[] state) {}

                @Override
                public byte[] stop(OwnedResource resource) {
                  second.close();
                  return new byte[0];
                }
              });
      second.resources().create("r", ResourceSpec.of("t"));

      second.close();

      assertEquals(Phase.DOWN, second.phase());
    }
  }

  @Test
  void aResourceWhoseStateDoesNotFitKeepsRunningAtItsOwner() throws Exception {
    try (LocalCluster cluster = startSmall(2)) {
      Resources resources = cluster.node(1).resources();
      resources.type("t", new Large(Large.BYTES));
      resources.create("r", ResourceSpec.of("t"));
      cluster.node(2).resources().type("t", new Large(Large.BYTES));

      KvStoreFailed refused = assertThrows(KvStoreFailed.class, () -> resources.move("r", "n2"));

      assertFalse(refused.indeterminate());
      assertTrue(
          refused
              .getMessage()
              .startsWith("the resource is on n1: its state was not stored: the store is full"),
          refused.getMessage());
      assertEquals(Large.BYTES, ask(resources, "size").get());
    }
  }

  @Test
  void aNodeThatClosesHandsAStateOverThoughTheStoreIsFull() throws Exception {
    try (LocalCluster cluster = startSmall(3)) {
      cluster.node(2).resources().type("t", new Large(4_000));
      cluster.node(2).resources().create("r", ResourceSpec.of("t"));
      Resources resources = cluster.node(1).resources();
      resources.type("t", new Large(0));
      assertEquals(2, Awaited.value(() -> resources.options("r"), all -> all.size() == 2).size());
      fill(cluster.node(1).keyValues());

      cluster.node(2).close();

      assertEquals(4_000, ask(resources, "size").get());
    }
  }

  @Test
  void aStateThatExceedsTheReserveIsThereAtTheNextStart() throws Exception {
    try (LocalCluster cluster = startSmall(1)) {
      cluster.node(1).resources().type("t", new Large(Large.BYTES));
      cluster.node(1).resources().create("r", ResourceSpec.of("t"));
      fill(cluster.node(1).keyValues());

      cluster.node(1).close();

      Resources resources = cluster.restart(1).resources();
      resources.type("t", new Large(0));
      assertEquals(Large.BYTES, ask(resources, "size").get());
    }
  }

  private static LocalCluster startSmall(int nodes) throws Exception {
    StoreLimits limits = StoreLimits.DEFAULT.withStateBytes(200_000);
    return LocalCluster.start(nodes, node -> node.stateMachine(new KvMachine(limits)));
  }

  /// Fills the store to the last byte.
  private static void fill(TextKeyValues store) throws InterruptedException {
    int bytes = 0;
    for (int more = 1 << 17; more > 0; more /= 2) {
      try {
        store.put("filler", "x".repeat(bytes + more));
        bytes += more;
      } catch (GroupFailed e) {
        assertFalse(e.indeterminate(), e.getMessage());
      }
    }
  }

  /// Answers with the size of the state that it started with.
  private static final class Large implements ResourceHandler {
    static final int BYTES = 300_000;

    private final int finalBytes;
    private volatile int size;

    Large(int finalBytes) {
      this.finalBytes = finalBytes;
    }

    @Override
    public void start(OwnedResource resource, byte[] state) {
      size = state.length;
    }

    @Override
    public byte[] stop(OwnedResource resource) {
      return new byte[finalBytes];
    }

    @Override
    public Object handle(OwnedResource resource, ResourceRequest request) {
      return size;
    }
  }

  /// An application whose work outlives an interrupt and runs until the test releases it.
  private final class Lingering implements Application {
    /// Whether the work runs in an HTTP handler instead of a background thread.
    private final boolean served;

    Lingering(boolean served) {
      this.served = served;
    }

    @Override
    public ApplicationSpec spec() {
      return ApplicationSpec.of("one").onOneNode();
    }

    @Override
    public ApplicationRun start(ApplicationContext context) throws IOException {
      if (!served) {
        context.thread(() -> linger(context));
        return () -> {};
      }
      context.serve(
          18_180,
          _ -> {
            linger(context);
            throw new InterruptedException();
          });
      URI own = URI.create("http://" + context.node().applications().list().getFirst().address());
      Socket client = new Socket(own.getHost(), own.getPort());
      client.getOutputStream().write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
      return client::close;
    }

    private void linger(ApplicationContext context) {
      said.add("begins");
      assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
      said.add("interrupted");
      mayStop.acquireUninterruptibly();
      said.add("ends, held " + context.held());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aShareStartsElsewhereOnlyWhenItsWorkHasEnded(boolean served) throws Exception {
    Lingering application = new Lingering(served);
    try (LocalCluster cluster = LocalCluster.start(2, node -> node.application(application))) {
      Resources resources = cluster.node(1).resources();
      String share = application.spec().resource(0);
      try {
        resources.create(share, ResourceSpec.of("one")); // Sooner than the nodes would.
      } catch (KvStoreFailed made) {
        assertEquals("the resource " + share + " already exists", made.getMessage());
      }
      assertEquals("begins", said.take());
      String owner =
          Awaited.value(
              () -> resources.find(share).map(ResourceView::owner).orElse(""), it -> !it.isEmpty());
      String other = owner.equals("n1") ? "n2" : "n1";

      FutureTask<ResourceView> move = new FutureTask<>(() -> resources.move(share, other));
      Thread.startVirtualThread(move);
      assertEquals("interrupted", said.take());
      assertThrows(TimeoutException.class, () -> move.get(5, TimeUnit.SECONDS));
      mayStop.release(2);

      assertEquals(List.of("ends, held true", "begins"), List.of(said.take(), said.take()));
      assertEquals(other, move.get().owner());
    }
  }
}
