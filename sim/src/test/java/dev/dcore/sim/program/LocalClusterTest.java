package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.KeptLease;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.MemberReport;
import dev.dcore.node.Node;
import dev.dcore.node.Overview;
import dev.dcore.node.Subscription;
import dev.dcore.node.TextKeyValues;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// What depends on the clock in a cluster of three nodes.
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
  void anOverviewHasWhatAllProgramsSayAndWaitsForNoneThatHangs() throws Exception {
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
                    // It ends as well.
                  }
                  return 0;
                })) {
      // A member that stands still for a second is rightly told as silent, or its statement as
      // late.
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
