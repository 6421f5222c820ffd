package dev.dcore.sim.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests which deltas the fast path sends.
class DeltasTest {
  private static final int WRITERS = 12;

  /// Periodic repair would add traffic and mask a delta that was not merged.
  private static final LeaderlessConfig QUIET =
      LeaderlessConfig.DEFAULT.withRepairPeriod(Duration.ofHours(1));

  /// The minimum size of a writer's entry in a vector.
  private static final int DOT_BYTES_MIN = 24;

  @Test
  void updatesInQuickSuccessionShareDeltasAndTheLastIsNotLeftBehind() {
    Trio trio = quiet();
    long before = trio.status(trio.n1).counts().messagesSent();
    long beganNanos = trio.cluster.nowNanos();
    for (int i = 0; i < 100; i++) {
      trio.put(trio.n1, "k", "" + i);
    }
    long pauses = (trio.cluster.nowNanos() - beganNanos) / Duration.ofMillis(10).toNanos();
    trio.cluster.runFor(Duration.ofMillis(100));

    long deltas = (trio.status(trio.n1).counts().messagesSent() - before) / 2;
    assertTrue(deltas < 100 && deltas <= pauses + 2, deltas + " deltas, " + pauses + " pauses");
    assertEquals(List.of("99"), trio.values(trio.n3, "k"));
  }

  @Test
  void rowsThatGrowDuringThePauseAreSentBeforeTheyOutgrowAMessage() {
    Trio trio = quiet();
    trio.put(trio.n1, "k", "begins the pause");
    String large = "v".repeat(30_000);
    for (String value : List.of("small", large)) {
      for (int i = 0; i < 80; i++) {
        begin(trio, Trio.put("k" + i, value));
      }
    }
    trio.cluster.runFor(Duration.ofSeconds(1));

    assertEquals(trio.status(trio.n1).digest(), trio.status(trio.n3).digest());
  }

  @Test
  void aDeltaIsSmallerThanTheVectorEvenIfAllWritersHaveBeenOverwritten() {
    Trio trio = crowded();
    Status.Counts before = trio.status(trio.n2).counts();
    long repaired = trio.status(trio.n3).counts().repairedRows();
    trio.put(trio.n2, "new", "last");
    trio.cluster.runFor(Duration.ofMillis(100));

    long bytes = (trio.status(trio.n2).counts().bytesSent() - before.bytesSent()) / 2;
    assertTrue(bytes < WRITERS * DOT_BYTES_MIN, bytes + " bytes");
    assertEquals(List.of("last"), trio.values(trio.n3, "new"));
    assertEquals(repaired, trio.status(trio.n3).counts().repairedRows());
  }

  private static Trio quiet() {
    Trio trio = new Trio(QUIET);
    trio.cluster.nodes().forEach(node -> putSlowly(trio, node, "k"));
    trio.cluster.nodes().forEach(node -> putSlowly(trio, node, "k"));
    trio.settle();
    return trio;
  }

  /// Returns a cluster with many writers. Each restart adds one, which overwrites the previous
  /// value.
  private static Trio crowded() {
    Trio trio = quiet();
    while (trio.status(trio.n2).writers() < WRITERS) {
      trio.restart(trio.n2);
      putSlowly(trio, trio.n2, "k");
    }
    trio.cluster.runFor(Duration.ofSeconds(3));
    // A delta that follows a restart can be lost, and there is no periodic repair.
    trio.cluster.nodes().forEach(node -> trio.ask(node, new Questions.Collect()));
    putSlowly(trio, trio.n1, "k");
    return trio;
  }

  /// Starts an update on the first member without waiting for it.
  private static void begin(Trio trio, Change change) {
    var update =
        new Questions.Update(Trio.MAP, List.of(change), Consistency.ONE, Trio.TIMEOUT_NANOS);
    trio.n1.ask(update, _ -> {});
  }

  private static void putSlowly(Trio trio, SimProcess node, String key) {
    trio.put(node, key, "v");
    trio.cluster.runFor(Duration.ofMillis(300));
  }
}
