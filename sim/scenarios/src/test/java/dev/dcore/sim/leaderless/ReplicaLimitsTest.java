package dev.dcore.sim.leaderless;

import static dev.dcore.kernel.crdt.Consistency.MAJORITY;
import static dev.dcore.kernel.crdt.Consistency.ONE;
import static dev.dcore.sim.leaderless.Trio.COUNTER;
import static dev.dcore.sim.leaderless.Trio.MAP;
import static dev.dcore.sim.leaderless.Trio.delete;
import static dev.dcore.sim.leaderless.Trio.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Entry;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.internal.protocols.crdt.Limits;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.sim.leaderless.Forged.SavedDot;
import dev.dcore.sim.leaderless.Forged.SavedHeader;
import dev.dcore.sim.leaderless.Forged.SavedVector;
import dev.dcore.sim.leaderless.Forged.SentDelta;
import dev.dcore.sim.leaderless.Forged.SentRow;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a replica at its limits, and with files and deltas that exceed them.
@Tag("slow")
class ReplicaLimitsTest {
  private static final LeaderlessConfig DEFAULT = LeaderlessConfig.DEFAULT;

  @Test
  void updatesBeyondALimitAreRefusedWithoutEffect() {
    Trio trio = Trio.enrolled(DEFAULT.withBytesMax(20_000));
    SimProcess n1 = trio.n1;
    Change large = put("k", "v".repeat(Limits.VALUE_BYTES_MAX + 1));
    assertEquals(ErrorCode.LIMIT_EXCEEDED, trio.update(n1, MAP, ONE, put("a", ""), large).code());
    assertEquals(ErrorCode.INVALID_ARGUMENT, trio.update(n1, MAP, ONE, new Change.Add(1)).code());
    ObjectId unnamed = new ObjectId("", Kind.MAP);
    assertEquals(ErrorCode.INVALID_ARGUMENT, trio.update(n1, unnamed, ONE, put("a", "")).code());
    trio.apply(n1, COUNTER, new Change.Add(Long.MAX_VALUE));
    assertEquals(ErrorCode.LIMIT_EXCEEDED, trio.update(n1, COUNTER, ONE, new Change.Add(1)).code());
    trio.put(n1, "k", "v".repeat(20_000));
    assertEquals(ErrorCode.STORE_FULL, trio.update(n1, MAP, ONE, put("a", "")).code());
    assertEquals(List.of(), trio.values(n1, "a"));

    trio.apply(n1, MAP, delete("k"));
    trio.put(n1, "a", "room again");
  }

  @Test
  void theMirroredMapCountsTwiceTowardTheLimit() {
    Trio trio = Trio.enrolled(DEFAULT.withBytesMax(20_000));
    trio.apply(trio.n1, Limits.MIRRORED, put("k", "v".repeat(10_000)));
    assertEquals(ErrorCode.STORE_FULL, trio.update(trio.n1, MAP, ONE, put("a", "")).code());
  }

  @Test
  void aFullVectorRefusesNewWritersButNotDeletions() {
    Trio trio = new Trio(DEFAULT);
    plantWriters(trio, Limits.WRITERS_MAX);

    assertEquals(ErrorCode.LIMIT_EXCEEDED, trio.update(trio.n1, MAP, ONE, put("k", "v")).code());
    trio.apply(trio.n1, MAP, delete("k"));
  }

  @Test
  void theWritersOfAThousandRestartedMembersFit() {
    Trio trio = new Trio(DEFAULT);
    plantWriters(trio, 3_000);
    trio.put(trio.n1, "k", "v");
    trio.await("n3 has all writers", () -> trio.status(trio.n3).writers() > 3_000);
  }

  private static void plantWriters(Trio trio, int writers) {
    List<SavedDot> dots =
        IntStream.rangeClosed(1, writers).mapToObj(i -> new SavedDot(0, i, 0, 1)).toList();
    Forged.plant(trio, new SavedHeader(1, new SavedVector(dots), 7, 0, new SavedVector(List.of())));
  }

  @Test
  void theLargestRowVectorAndResidualAreSavedTogether() {
    Trio trio = new Trio(DEFAULT);
    trio.n3.losePower();
    SavedVector none = new SavedVector(List.of());
    Forged.plant(trio, new SavedHeader(1, largeDots(5, 6, 4_090), 7, 0, none));
    ObjectId last = new ObjectId("last", Kind.MAP);
    assertEquals(11, fill(trio, trio.n1, last));
    SentRow row = new SentRow(Bytes.utf8("rlast\0mk"), List.of(), none);

    Forged.sendFromN2(trio, List.of(new SentDelta(List.of(row), none, 0, largeDots(8, 9, 5_000))));

    trio.restart(trio.n1);
    assertEquals(1, trio.status(trio.n1).residualRows());
    trio.start(trio.n3); // The forged header is no copy of the data, so n1 must hear from all.
    assertTrue(trio.ask(trio.n1, new Questions.AwaitFirstCopy()));
    assertEquals(11, trio.read(trio.n1, last, "k", ONE).get().siblings().size());
  }

  private static SavedVector largeDots(long lineage, long id, int writers) {
    return new SavedVector(
        IntStream.range(0, writers)
            .mapToObj(i -> new SavedDot(lineage, (1L << 61) + i, id, 1L << 61))
            .toList());
  }

  @Test
  void aCounterRefusesANewShareBeforeItsRowOverflows() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.apply(trio.n3, COUNTER, new Change.Add(1));
    SavedVector shares = largeDots(8, 9, 4_500);
    SavedVector none = new SavedVector(List.of());
    SentRow row = new SentRow(Bytes.utf8("rcounter\0c"), shares.dots(), none);
    Forged.sendFromN2(trio, List.of(new SentDelta(List.of(row), none, 0, shares)));

    assertEquals(
        ErrorCode.LIMIT_EXCEEDED, trio.update(trio.n1, COUNTER, ONE, new Change.Add(1)).code());
    trio.apply(trio.n3, COUNTER, new Change.Add(1));
  }

  @Test
  void filesOfALaterFormatAreRefused() {
    Trio trio = new Trio(DEFAULT);
    SavedVector empty = new SavedVector(List.of());
    Forged.plant(trio, new SavedHeader(2, empty, 7, 0, empty));

    Refusal refusal = trio.update(trio.n1, MAP, ONE, put("k", "v"));
    assertEquals(ErrorCode.UNAVAILABLE, refusal.code());
    assertTrue(refusal.sentence().contains("format 2"), refusal.sentence());
  }

  @Test
  void concurrentValuesThatWereAcknowledgedFitWhenTheyMeet() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.cluster.nodes().forEach(trio::isolate);
    for (SimProcess node : trio.cluster.nodes()) {
      assertEquals(3, fill(trio, node, MAP));
      trio.restart(node);
      assertEquals(0, fill(trio, node, MAP));
    }
    trio.heal();
    trio.settle();
    assertEquals(9, trio.values(trio.n1, "k").size());
  }

  @Test
  void theValuesOfOneUpdateCountTogetherAndALargeClusterTakesSmallerOnes() {
    Trio trio = Trio.enrolled(DEFAULT.withReplicasMin(24));
    Change another = new Change.Replace(Bytes.utf8("k"), List.of(), new byte[10_000]);
    assertEquals(ErrorCode.LIMIT_EXCEEDED, trio.update(trio.n1, MAP, ONE, another, another).code());
    Change large = put("k", "v".repeat(20_000));
    assertEquals(ErrorCode.LIMIT_EXCEEDED, trio.update(trio.n1, MAP, ONE, large).code());
    assertEquals(List.of(), trio.values(trio.n1, "k"));
    trio.apply(trio.n1, new ObjectId("last", Kind.MAP), large);
  }

  /// Adds maximum-size concurrent values until one is refused, and returns how many were accepted.
  private static int fill(Trio trio, SimProcess node, ObjectId object) {
    byte[] value = Bytes.utf8(node.name().repeat(Limits.VALUE_BYTES_MAX / 2));
    Change another = new Change.Replace(Bytes.utf8("k"), List.of(), value);
    int added = 0;
    while (trio.update(node, object, ONE, another).isEmpty()) {
      added++;
    }
    return added;
  }

  @Test
  void valuesThatLoseToTheLastWriterAreNoLoss() {
    Trio trio = Trio.enrolled(DEFAULT);
    ObjectId last = new ObjectId("last", Kind.MAP);
    trio.isolate(trio.n1);
    assertEquals(22, fill(trio, trio.n1, last) + fill(trio, trio.n2, last));
    trio.heal();
    trio.settle();
    assertFalse(trio.cluster.lately().toString().contains("siblings-dropped"));
  }

  @Test
  void aRowThatStrangersFillPastItsLimitKeepsTheLatestValues() {
    Trio trio = new Trio(DEFAULT);
    trio.cluster.nodes().forEach(trio::isolate);
    trio.cluster.runFor(Duration.ofSeconds(60));
    for (SimProcess node : List.of(trio.n1, trio.n2)) {
      trio.put(node, "first", "1");
      for (String other : List.of(node.equals(trio.n1) ? "n2" : "n1", "n3")) {
        assertTrue(trio.ask(node, new Questions.Forget(other)).get());
      }
    }
    assertEquals(22, fill(trio, trio.n1, MAP) + fill(trio, trio.n2, MAP));
    trio.heal();
    trio.settle();

    List<String> kept = trio.values(trio.n1, "k");
    assertEquals(11, kept.size());
    assertTrue(kept.stream().allMatch(value -> value.startsWith("n2")));
    assertTrue(trio.cluster.lately().toString().contains("siblings-dropped"));
  }

  @Test
  void updatesThatWaitForAQuorumAreBoundedInBytes() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.isolate(trio.n1);
    Change large = put("", "v".repeat(Limits.VALUE_BYTES_MAX));
    List<Change> half = Collections.nCopies(Limits.PENDING_BYTES_MAX / large.bytes() / 2, large);
    for (int i = 0; i < 2; i++) {
      trio.n1.ask(new Questions.Update(MAP, half, MAJORITY, Trio.TIMEOUT_NANOS), _ -> {});
    }
    assertEquals(ErrorCode.OVERLOADED, trio.update(trio.n1, MAP, MAJORITY, large).code());
    trio.cluster.runFor(Duration.ofSeconds(3));
    trio.apply(trio.n1, MAP, large);
  }

  @Test
  void changesOfOneKeyDoNotPileUpBehindAStalledDisk() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.ask(trio.n1, new Questions.Subscribe(MAP, _ -> {}));
    trio.n1.disk().hang();
    List<Change> many = Collections.nCopies(600, put("k", "v".repeat(30_000)));
    trio.n1.ask(new Questions.Update(MAP, many, ONE, Trio.TIMEOUT_NANOS), _ -> {});
    assertEquals(ErrorCode.OVERLOADED, trio.update(trio.n1, MAP, ONE, put("k", "v")).code());
    trio.n1.disk().answer();
    trio.cluster.runFor(Duration.ofSeconds(1));
    trio.put(trio.n1, "k", "v");
  }

  @Test
  void aPeerThatClaimsAWritersLastDotDoesNotStopIt() {
    Trio trio = Trio.enrolled(DEFAULT);
    Writer own = Forged.writerOfN1(trio);
    SavedDot last = new SavedDot(own.lineage(), own.epoch(), own.id(), 1L << 62);
    Forged.sendFromN2(trio, List.of(SentDelta.of(last)));
    trio.put(trio.n1, "k", "v");
    Entry written = trio.read(trio.n1, MAP, "k", ONE).get();
    assertEquals(1, written.dots().getFirst().counter(), "a new writer continues");
  }

  @Test
  void rowsWhoseResidualsOutgrowAMessageAreLeftToRepair() {
    Trio trio = Trio.enrolled(DEFAULT);
    var ahead =
        new SavedVector(IntStream.range(0, 100).mapToObj(i -> new SavedDot(0, i, 0, 1)).toList());
    List<SentRow> rows =
        IntStream.range(0, Limits.CHANGES_MAX)
            .mapToObj(
                i -> new SentRow(Bytes.utf8("rmap\0Mk" + i), List.of(), new SavedVector(List.of())))
            .toList();
    Forged.sendFromN2(trio, List.of(new SentDelta(rows, new SavedVector(List.of()), 0, ahead)));
    assertEquals(rows.size(), trio.status(trio.n1).residualRows());
    long before = trio.status(trio.n1).counts().bytesSent();
    trio.applyAll(trio.n1, rows.size(), i -> put("k" + i, ""));
    assertTrue(trio.status(trio.n1).counts().bytesSent() - before < 1 << 20);
    trio.await("n3 has the rows", () -> trio.status(trio.n3).entries() == rows.size() + 1);
  }
}
