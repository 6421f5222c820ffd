package dev.dcore.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.node.TextKeyValues.Compared;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// The store of three nodes in this program, by its plainest methods.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LocalClusterTest {
  /// It outlasts a stall of some seconds, and passes while the other tests run.
  private static final Duration LEASE_TIME = Duration.ofSeconds(6);

  /// A stall of a second is rare even on a busy machine.
  private static final int ATTEMPTS_MAX = 10;

  private static LocalCluster cluster;
  private static KeptLease lease;
  private static long grantedNanos;

  @BeforeAll
  static void start() throws Exception {
    cluster = LocalCluster.start(3);
    lease = cluster.node(1).keyValues().lease(LEASE_TIME);
    grantedNanos = System.nanoTime();
    assertTrue(cluster.node(1).keyValues().putIfAbsent("lock", "mine", lease).set());
  }

  @AfterAll
  static void stop() {
    lease.release();
    cluster.close();
  }

  @Test
  void eachNodeSeesWhatAnotherHasWritten() throws Exception {
    TextKeyValues first = cluster.node(1).keyValues();
    TextKeyValues second = cluster.node(2).keyValues();
    first.put("fruit/ä", "apple");
    first.put("fruit/b", "");

    assertEquals(Optional.of("apple"), second.get("fruit/ä"));
    assertEquals(Map.of("fruit/ä", "apple", "fruit/b", ""), second.list("fruit/"));
    assertTrue(second.delete("fruit/b"));
    assertFalse(first.delete("fruit/b"));
    assertEquals(Optional.empty(), first.get("fruit/b"));
  }

  @Test
  void aWriteOfATracedCallerIsToldWithTheWorkOfAllReplicas() throws Exception {
    Optional<WriteTrace> undisturbed = Optional.empty();
    for (int i = 0; i < ATTEMPTS_MAX && undisturbed.isEmpty(); i++) {
      undisturbed = traceOfAWriteThatAllHave();
    }
    WriteTrace trace = undisturbed.orElseThrow(() -> new AssertionError("each attempt stalled"));

    assertEquals(
        List.of("n1 apply", "n1 log", "n2 apply", "n2 log", "n3 apply", "n3 log"),
        trace.parts().stream().map(part -> part.node() + " " + part.work()).sorted().toList());
  }

  /// A listener that does not return holds the next trace back, until no replica lags.
  ///
  /// @return empty if a replica may be left out rightly: it was suspected, or had no answer within
  ///   its second
  private static Optional<WriteTrace> traceOfAWriteThatAllHave() throws Exception {
    String traceId = "4bf92f3577b34da6a3ce929d0e0e4736";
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
      assertNotNull(told.poll(30, TimeUnit.SECONDS));
      node.keyValues().put("traced", "second");
      cluster.awaitHealthy();
      List<Long> unsuspected = incarnationsOfTheLiving(node);
      long asked = System.nanoTime();
      allHaveIt.complete(null);

      WriteTrace trace = told.poll(30, TimeUnit.SECONDS);
      assertNotNull(trace);
      assertEquals(traceId, trace.traceId());
      assertEquals("00f067aa0ba902b7", trace.parentId());
      boolean prompt = System.nanoTime() - asked < Duration.ofSeconds(1).toNanos();
      boolean stable = unsuspected.size() == 3 && unsuspected.equals(incarnationsOfTheLiving(node));
      return prompt && stable ? Optional.of(trace) : Optional.empty();
    } finally {
      allHaveIt.complete(null);
    }
  }

  /// A member refutes a suspicion with a new incarnation.
  private static List<Long> incarnationsOfTheLiving(Node node) {
    return node.members().stream().filter(Member::alive).map(Member::incarnation).toList();
  }

  @Test
  void allWritesOfABurstAreToldThatAListenerWants() throws Exception {
    int writes = 500;
    LinkedBlockingQueue<WriteTrace> told = new LinkedBlockingQueue<>();
    // A follower may not have a write yet when it is traced.
    Node leader = cluster.node(cluster.leader());
    try (Subscription _ = leader.writeTraces().subscribe(1, told::add)) {
      KeyValues keys = leader.group().orElseThrow().keyValues();
      for (int i = 0; i < writes; i++) {
        var _ = keys.put(new byte[] {'b', (byte) i}, new byte[1]);
      }
      Set<Long> positions = new TreeSet<>();
      while (positions.size() < writes) {
        WriteTrace trace = told.poll(30, TimeUnit.SECONDS);
        assertNotNull(trace, positions.size() + " were told");
        assertTrue(trace.parts().stream().anyMatch(part -> part.node().equals(leader.name())));
        positions.add(trace.position());
      }
    }
  }

  @Test
  void aCallerWithoutALegalHeaderHasNoTrace() {
    String trace = "4bf92f3577b34da6a3ce929d0e0e4736";
    String legal = "-" + trace + "-00f067aa0ba902b7-01";
    try (WriteTraces.Caller later = WriteTraces.callBy("01" + legal + "-more")) {
      assertEquals(trace, later.traceId());
    }
    String[] illegal = {
      null,
      "",
      "00-4bf9-00f067aa0ba902b7-01",
      "ff" + legal,
      "00" + legal + "-more",
      "00" + legal + "-",
      "00-" + "0".repeat(32) + "-00f067aa0ba902b7-01",
      "00-" + trace + "-" + "0".repeat(16) + "-01"
    };
    for (String header : illegal) {
      try (WriteTraces.Caller caller = WriteTraces.callBy(header)) {
        assertEquals("", caller.traceId(), header);
      }
    }
  }

  @Test
  void anOverviewHasWhatAllProgramsSayAndWaitsForNoneThatHangs() throws Exception {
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

  @Test
  void closingTwiceIsHarmless() throws Exception {
    LocalCluster alone = LocalCluster.start(1);
    alone.close();
    alone.close();
  }

  @Test
  void nodesWithoutSocketsKeepOneStore() throws Exception {
    try (LocalCluster quiet =
        LocalCluster.start(3, node -> node.transport(TransportKind.IN_PROCESS))) {
      quiet.node(1).keyValues().put("color", "red");

      assertEquals(Optional.of("red"), quiet.node(3).keyValues().get("color"));
    }
  }

  @Test
  void nodeWithoutSocketsTakesNoPortOfTheMachine() throws Exception {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String bind = "127.0.0.1:" + other.getLocalPort();
      LocalCluster.start(1, node -> node.transport(TransportKind.IN_PROCESS).bind(bind)).close();
    }
  }

  @Test
  void comparisonSaysWhatTheKeyHeld() throws Exception {
    TextKeyValues store = cluster.node(3).keyValues();

    assertEquals(new Compared(true, Optional.empty()), store.putIfAbsent("color", "red"));
    assertEquals(new Compared(false, Optional.of("red")), store.putIfAbsent("color", "blue"));
    assertEquals(new Compared(false, Optional.of("red")), store.compareAndSet("color", "x", "y"));
    assertEquals(
        new Compared(true, Optional.of("red")), store.compareAndSet("color", "red", "blue"));
    assertEquals(new Compared(false, Optional.empty()), store.compareAndSet("none", "x", "y"));
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void keysOfLeaseStayUntilItIsClosed() throws Exception {
    TextKeyValues store = cluster.node(1).keyValues();
    long end = grantedNanos + LEASE_TIME.plusSeconds(1).toNanos();
    do {
      assertTrue(lease.held());
      assertEquals(Optional.of("mine"), store.get("lock"));
      Thread.sleep(50);
    } while (System.nanoTime() < end);
    lease.close();
    assertEquals(Optional.empty(), store.get("lock"));
  }

  @Test
  void refusalIsThrownAsItIs() throws Exception {
    TextKeyValues store = cluster.node(1).keyValues();
    KeptLease ended = store.lease(Duration.ofSeconds(10));
    ended.close();

    GroupFailed failed = assertThrows(GroupFailed.class, () -> store.put("late", "x", ended));

    assertFalse(failed.indeterminate());
    assertFalse(ended.held());
  }
}
