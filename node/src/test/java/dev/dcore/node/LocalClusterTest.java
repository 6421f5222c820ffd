package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.runtime.TransportKind;
import dev.dcore.node.TextKeyValues.Compared;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the basic store operations on a cluster of three nodes in this JVM.
@Tag("real-time")
class LocalClusterTest {
  private static LocalCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = LocalCluster.start(3);
  }

  @AfterAll
  static void stop() {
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
  void aListenerGetsEverySampledTraceOfABurst() throws Exception {
    int writes = 500;
    LinkedBlockingQueue<WriteTrace> told = new LinkedBlockingQueue<>();
    // Use the leader, because a follower may not have a write yet when it is traced.
    Node leader = cluster.node(cluster.leader());
    try (Subscription _ = leader.writeTraces().subscribe(1, told::add)) {
      KeyValues keys = leader.keyValues().bytes();
      for (int i = 0; i < writes; i++) {
        var _ = keys.put(new byte[] {'b', (byte) i}, new byte[1]);
      }
      Set<Long> revisions = new TreeSet<>();
      while (revisions.size() < writes) {
        WriteTrace trace = told.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertNotNull(trace, revisions.size() + " were told");
        assertTrue(trace.parts().stream().anyMatch(part -> part.node().equals(leader.name())));
        revisions.add(trace.revision());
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
  void aRefusalIsThrownUnwrapped() throws Exception {
    TextKeyValues store = cluster.node(1).keyValues();
    KeptLease ended = store.lease(Duration.ofSeconds(10));
    ended.close();

    GroupFailed failed = assertThrows(GroupFailed.class, () -> store.put("late", "x", ended));

    assertFalse(failed.indeterminate());
    assertFalse(ended.held());
  }
}
