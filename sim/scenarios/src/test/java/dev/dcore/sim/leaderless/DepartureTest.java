package dev.dcore.sim.leaderless;

import static dev.dcore.kernel.crdt.Consistency.ALL;
import static dev.dcore.kernel.crdt.Consistency.MAJORITY;
import static dev.dcore.kernel.crdt.Consistency.ONE;
import static dev.dcore.sim.leaderless.Trio.MAP;
import static dev.dcore.sim.leaderless.Trio.delete;
import static dev.dcore.sim.leaderless.Trio.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests members that shut down gracefully and later return.
class DepartureTest {
  private static final LeaderlessConfig DEFAULT = LeaderlessConfig.DEFAULT;

  @Test
  void aStopDeliversWhatTheOthersLackAndThenRefusesUpdates() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.n1.kill();
    trio.n2.kill();
    trio.apply(trio.n3, MAP, put("k", "v"), delete("first"));
    trio.n1.disk().hang();
    trio.start(trio.n1);
    trio.cluster.simulation().queue().in(Duration.ofSeconds(3).toNanos(), trio.n1.disk()::answer);

    assertTrue(trio.ask(trio.n3, new Questions.HandOver(10 * Trio.TIMEOUT_NANOS)).get());
    assertEquals(ErrorCode.UNAVAILABLE, trio.update(trio.n3, MAP, ONE, put("k", "w")).code());
    trio.n3.kill();
    assertEquals(List.of("v"), trio.values(trio.n1, "k"));
    assertEquals(List.of(), trio.values(trio.n1, "first"));
  }

  @Test
  void aLargeCopyDoesNotWaitForASyncAfterEachReply() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.n1.kill();
    trio.cluster.simulation().runFor(Duration.ofSeconds(60).toNanos());
    String value = "x".repeat(20_000);
    for (int i = 0; i < 200; i++) {
      trio.put(trio.n3, "k" + i, value);
    }
    trio.isolate(trio.n1);
    trio.start(trio.n1);
    trio.cluster.simulation().runFor(Duration.ofSeconds(1).toNanos());
    trio.n1.disk().hang();
    trio.heal();
    trio.cluster.simulation().runFor(Duration.ofSeconds(60).toNanos());

    long bytes = trio.status(trio.n1).bytes();
    assertTrue(bytes > 1_500_000, () -> "only " + bytes + " bytes arrived before the first sync");
  }

  @Test
  void aMemberThatReachesNobodyWarnsOfItsDeletionAndCountsOn() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.isolate(trio.n3);
    trio.apply(trio.n3, MAP, delete("first"));

    assertFalse(trio.ask(trio.n3, new Questions.HandOver(Trio.TIMEOUT_NANOS)).get());
    assertTrue(trio.cluster.lately().toString().contains("stopped-with-unsent-updates"));
    assertEquals(3, trio.status(trio.n3).replicas());
  }

  @Test
  void anUpdateThatFindsNoQuorumDoesNotHoldUpTheStop() {
    Trio trio = Trio.enrolled(DEFAULT, 4);
    trio.cluster.nodes().getLast().kill();
    long minute = Duration.ofMinutes(1).toNanos();
    List<ErrorCode> failures = new ArrayList<>();
    trio.n3.ask(
        new Questions.Update(MAP, List.of(put("k", "stuck")), ALL, minute),
        answer -> failures.add(answer.refusal().code()));
    trio.n3.ask(new Questions.Update(MAP, List.of(put("k", "next")), ONE, minute), _ -> {});

    trio.stop(trio.n3);

    assertEquals(List.of("n1", "n2", "n4"), CrdtCluster.roster(trio.status(trio.n1)));
    assertEquals(List.of(ErrorCode.UNAVAILABLE), failures);
    assertEquals(List.of("next"), trio.values(trio.n1, "k"));
  }

  @Test
  void anUnusedReplicaDoesNotEnrolOnceItIsStopping() {
    Trio trio = new Trio(DEFAULT);
    assertTrue(trio.ask(trio.n3, new Questions.HandOver(Trio.TIMEOUT_NANOS)).get());
    trio.put(trio.n1, "k", "v");
    trio.cluster.runFor(Duration.ofSeconds(3));
    trio.stop(trio.n3);

    assertEquals(Refusal.NONE, trio.update(trio.n1, MAP, ALL, put("k", "w")));
  }

  @Test
  void mostMembersCanDepartAtTheSameTime() {
    Trio trio = Trio.enrolled(DEFAULT.withReplicasMin(2), 6);

    trio.stop(trio.cluster.nodes().subList(2, 6).toArray(SimProcess[]::new));
    trio.restart(trio.n1);

    assertEquals(List.of("n1", "n2"), CrdtCluster.roster(trio.status(trio.n1)));
    assertEquals(Refusal.NONE, trio.update(trio.n2, MAP, ALL, put("k", "v")));
  }

  @Test
  void aWriteOutlastsTheDepartureOfItsWholeQuorum() {
    Trio trio = Trio.enrolled(DEFAULT.withRepairPeriod(Duration.ofHours(1)));
    trio.n1.kill();
    assertEquals(Refusal.NONE, trio.update(trio.n2, MAP, MAJORITY, put("k", "v")));
    trio.start(trio.n1);

    trio.stop(trio.n2, trio.n3);

    assertEquals(List.of("v"), Trio.values(trio.read(trio.n1, MAP, "k", MAJORITY).get()));
  }

  @Test
  void membersThatReturnAreNoMajorityUntilTheyHaveCaughtUp() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.stop(trio.n2, trio.n3);
    assertEquals(Refusal.NONE, trio.update(trio.n1, MAP, MAJORITY, put("k", "v")));
    trio.isolate(trio.n1);
    trio.start(trio.n2);
    trio.start(trio.n3);
    trio.cluster.runFor(Duration.ofSeconds(10));

    assertEquals(ErrorCode.UNAVAILABLE, trio.read(trio.n2, MAP, "k", MAJORITY).refusal().code());
    assertEquals(Refusal.NONE, trio.update(trio.n1, MAP, MAJORITY, put("k", "w")));

    trio.heal();
    trio.await("both count", () -> trio.status(trio.n1).replicas() == 3);
    trio.cluster.runFor(Duration.ofSeconds(1));
    trio.n1.kill();
    assertEquals(List.of("w"), Trio.values(trio.read(trio.n2, MAP, "k", MAJORITY).get()));
  }

  @Test
  void aMemberThatReturnsMakesAMajorityWithOneOfTwo() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.stop(trio.n3);
    assertEquals(Refusal.NONE, trio.update(trio.n1, MAP, MAJORITY, put("k", "v")));
    trio.n1.kill();
    trio.start(trio.n3);

    assertEquals(List.of("v"), Trio.values(trio.read(trio.n3, MAP, "k", MAJORITY).get()));
  }

  @Test
  void twoMembersCannotReturnThroughDifferentHalves() {
    Trio trio = Trio.enrolled(DEFAULT, 4);
    SimProcess n4 = trio.cluster.nodes().getLast();
    trio.stop(trio.n3, n4);
    BitSet side = new BitSet();
    side.set(trio.n1.index());
    side.set(trio.n3.index());
    trio.cluster.simulation().network().split(side);
    trio.start(trio.n3);
    trio.start(n4);
    trio.cluster.runFor(Duration.ofSeconds(10));

    for (SimProcess node : trio.cluster.nodes()) {
      assertEquals(ErrorCode.UNAVAILABLE, trio.update(node, MAP, MAJORITY, put("k", "v")).code());
    }
  }
}
