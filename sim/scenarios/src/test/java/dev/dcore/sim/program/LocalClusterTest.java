package dev.dcore.sim.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.FencedResource;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.node.ChangeRefused;
import dev.dcore.node.Configuration;
import dev.dcore.node.KeptLease;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.MemberReport;
import dev.dcore.node.Node;
import dev.dcore.node.Overview;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.Setting;
import dev.dcore.node.Subscription;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.WriteTrace;
import dev.dcore.node.WriteTraces;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests the behaviour of a local cluster that depends on time or on thread scheduling.
@ExtendWith(InSimulator.class)
final class LocalClusterTest {
  private static final Duration LEASE_TIME = Duration.ofSeconds(6);

  @Test
  void keysOfLeaseStayUntilItIsClosed() throws Exception {
    TextKeyValues store = LocalCluster.start(3).node(1).keyValues();
    KeptLease lease = store.lease(LEASE_TIME);
    assertTrue(store.putIfAbsent("lock", "mine", lease).set());
    long end = System.nanoTime() + LEASE_TIME.plusSeconds(1).toNanos();
    do {
      assertTrue(lease.held());
      assertEquals(Optional.of("mine"), store.get("lock"));
      Thread.sleep(50);
    } while (System.nanoTime() < end);
    lease.close();
    assertEquals(Optional.empty(), store.get("lock"));
  }

  @Test
  void theHolderOfALeaseStopsBeforeAFasterClockExpiresIt() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    KeptLease lease = cluster.node(1).keyValues().lease(LEASE_TIME);
    cluster.cutOff(1);

    Thread.sleep(LEASE_TIME.multipliedBy(70).dividedBy(100));
    assertTrue(lease.held());
    Thread.sleep(LEASE_TIME.multipliedBy(15).dividedBy(100));
    assertFalse(lease.held());
  }

  /// The listener blocks to delay the second trace until all replicas have caught up.
  @Test
  void aTracedWriteReportsTheWorkOfAllReplicas() throws Exception {
    String traceId = "4bf92f3577b34da6a3ce929d0e0e4736";
    LocalCluster cluster = LocalCluster.start(3);
    Node node = cluster.node(1);
    LinkedBlockingQueue<WriteTrace> told = new LinkedBlockingQueue<>();
    CompletableFuture<Void> allHaveIt = new CompletableFuture<>();
    Consumer<WriteTrace> listener =
        trace -> {
          told.add(trace);
          allHaveIt.join();
        };
    try (Subscription _ = node.writeTraces().subscribe(0, listener);
        WriteTraces.Caller _ = WriteTraces.callBy("00-" + traceId + "-00f067aa0ba902b7-01")) {
      node.keyValues().put("traced", "first");
      assertNotNull(told.poll(1, TimeUnit.MINUTES));
      node.keyValues().put("traced", "second");
      cluster.awaitHealthy();
      allHaveIt.complete(null);

      WriteTrace trace = told.poll(1, TimeUnit.MINUTES);
      assertNotNull(trace);
      assertEquals(traceId, trace.traceId());
      assertEquals("00f067aa0ba902b7", trace.parentId());
      assertEquals(
          List.of("n1 apply", "n1 log", "n2 apply", "n2 log", "n3 apply", "n3 log"),
          trace.parts().stream().map(part -> part.node() + " " + part.work()).sorted().toList());
    }
  }

  @Test
  void closingALeaseNeverFails() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    KeptLease withoutMajority = cluster.node(1).keyValues().lease(LEASE_TIME);
    KeptLease withoutNode = cluster.node(1).keyValues().lease(LEASE_TIME);
    cluster.cutOff(1);

    assertDoesNotThrow(withoutMajority::close);
    cluster.kill(1);
    assertDoesNotThrow(withoutNode::close);
  }

  @Test
  void concurrentChangesOfTagsAllTakeEffect() throws Exception {
    Node node = LocalCluster.start(1).node(1);
    List<String> keys = List.of("a", "b", "c", "d");

    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      keys.forEach(key -> threads.execute(() -> node.changeTags(Map.of(key, "1"), List.of())));
    }

    assertTrue(node.tags().keySet().containsAll(keys), node.tags()::toString);
  }

  @Test
  void aSettingsHistoryKeepsTheChangeThatIsInEffect() throws Exception {
    Configuration configuration = LocalCluster.start(1).node(1).configuration();
    Setting<Integer> limit =
        configuration.setting("limit", Integer.class, 0, value -> value < 0 ? "negative" : "");
    limit.set(7);

    for (int i = 0; i < 25; i++) {
      assertThrows(ChangeRefused.class, () -> limit.set(-1));
    }

    assertEquals(
        List.of("7"),
        configuration.history("limit").stream()
            .filter(version -> version.change().refusedBy().isEmpty())
            .map(version -> new String(version.value(), UTF_8))
            .toList());
  }

  @Test
  void aStopEndsInTimeWhateverItWaitsFor() throws Exception {
    Duration stopTimeout = Duration.ofSeconds(5);
    LocalCluster cluster = LocalCluster.start(3, node -> node.stopTimeout(stopTimeout));
    Node node = cluster.node(1);
    Semaphore never = new Semaphore(0);
    CountDownLatch running = new CountDownLatch(2);
    node.resources()
        .type(
            "stuck",
            new ResourceHandler() {
              @Override
              public void start(OwnedResource resource, byte[] state) {
                running.countDown();
              }

              @Override
              public byte[] stop(OwnedResource resource) {
                never.acquireUninterruptibly();
                return new byte[0];
              }
            });
    var _ = node.resources().create("stuck", ResourceSpec.of("stuck"));
    var _ = node.locks().lock("held").acquire(LEASE_TIME);
    var _ = node.keyValues().lease(LEASE_TIME);
    var _ = node.queue("jobs", String.class).put("stuck").join();
    var _ =
        node.queue("jobs", String.class)
            .work(
                (_, _) -> {
                  running.countDown();
                  never.acquireUninterruptibly();
                });
    running.await();
    cluster.cutOff(1);
    long begun = System.nanoTime();

    node.close();

    Duration taken = Duration.ofNanos(System.nanoTime() - begun);
    never.release(2);
    assertTrue(taken.compareTo(stopTimeout.multipliedBy(2).plusSeconds(10)) <= 0, taken::toString);
  }

  @Test
  void stepsOfAFencedResourceDoNotOverlap() {
    FencedResource resource = new FencedResource();
    List<String> steps = new ArrayList<>();
    FencedResource.Step<Boolean, InterruptedException> slow =
        () -> {
          steps.add("begins");
          Thread.sleep(1_000);
          return steps.add("ends");
        };

    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var _ = threads.submit(() -> resource.run(1, slow));
      var _ = threads.submit(() -> resource.run(1, slow));
    }

    assertEquals(List.of("begins", "ends", "begins", "ends"), steps);
  }

  @Test
  void anOverviewIncludesAllStatementsAndDoesNotWaitForAHungProgram() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    for (int i = 1; i <= 3; i++) {
      int sessions = i;
      cluster.node(i).cluster().report("sessions", () -> sessions);
    }
    CountDownLatch never = new CountDownLatch(1);
    try (Subscription _ =
        cluster
            .node(2)
            .cluster()
            .report(
                "hangs",
                () -> {
                  try {
                    never.await();
                  } catch (InterruptedException _) {
                    // An interrupt also ends the wait.
                  }
                  return 0;
                })) {
      // Retry, because a member that pauses for a second is correctly listed as silent, or its
      // report as late.
      Overview overview =
          Awaited.value(
              () -> cluster.node(1).cluster().overview().join(),
              it -> it.silent().isEmpty() && it.numbers("sessions").getCount() == 3);

      assertEquals(6, overview.numbers("sessions").getSum());
      assertEquals(Map.of("n2", "no answer within 1 s"), overview.reports("hangs"));
      assertEquals(Map.of(), overview.silent());
      Overview atLast =
          Awaited.value(
              () -> cluster.node(3).cluster().overview().join(), it -> it.members().size() == 3);
      assertEquals(
          List.of("n1", "n2", "n3"), atLast.members().stream().map(MemberReport::name).toList());
    } finally {
      never.countDown();
    }
  }
}
