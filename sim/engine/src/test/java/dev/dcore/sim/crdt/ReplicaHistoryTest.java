package dev.dcore.sim.crdt;

import static dev.dcore.sim.crdt.Anomaly.Kind.DIVERGENCE;
import static dev.dcore.sim.crdt.Anomaly.Kind.LOST_UPDATE;
import static dev.dcore.sim.crdt.Anomaly.Kind.MONOTONIC_READS;
import static dev.dcore.sim.crdt.Anomaly.Kind.MONOTONIC_WRITES;
import static dev.dcore.sim.crdt.Anomaly.Kind.PHANTOM;
import static dev.dcore.sim.crdt.Anomaly.Kind.READ_YOUR_WRITES;
import static dev.dcore.sim.crdt.Anomaly.Kind.RESURRECTION;
import static dev.dcore.sim.crdt.Anomaly.Kind.WRITES_FOLLOW_READS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Checks that each anomaly is reported, and that the most similar legal history is not.
class ReplicaHistoryTest {
  private static final String KEY = "cart";

  private final ReplicaHistory<String, Integer> history = ReplicaHistory.keepingConcurrentWrites();
  private final Session<String, Integer> ann = history.session("ann");
  private final Session<String, Integer> bob = history.session("bob");

  private void settle(Integer... values) {
    history.settled("n1", Map.of(KEY, List.of(values)));
  }

  private void assertFound(Anomaly.Kind... kinds) {
    assertEquals(List.of(kinds), history.anomalies().stream().map(Anomaly::kind).toList());
  }

  @Test
  void replicasDivergeIfOneLacksAKeyThatAnotherHas() {
    Update<Integer> _ = ann.write(KEY, 1);
    history.settled("n1", Map.of());
    history.settled("n2", Map.of(KEY, List.of(1)));
    assertFound(DIVERGENCE);
    assertEquals(
        "divergence: in cart, n1 has [] and n2 has [1]",
        assertThrows(AssertionError.class, history::check).getMessage());
  }

  @Test
  void theOrderOfConcurrentValuesDoesNotMatter() {
    ann.write(KEY, 1).acknowledged();
    bob.write(KEY, 2).acknowledged();
    settle(1, 2);
    history.settled("n2", Map.of(KEY, List.of(2, 1)));
    assertFound();
  }

  @Test
  void aDiscardExplainsTheLossOfItsValue() {
    ann.add(KEY, 1).acknowledged();
    bob.add(KEY, 2).acknowledged();
    Update<Integer> _ = bob.discard(KEY, 2);
    settle(1);
    assertFound();
  }

  @Test
  void aDiscardedWriteMustNotTakeTheEarlierValueWithIt() {
    ann.write(KEY, 1).acknowledged();
    bob.write(KEY, 2).acknowledged();
    Update<Integer> _ = bob.discard(KEY, 2);
    settle();
    assertFound(LOST_UPDATE);
  }

  @Test
  void anEarlierDeletionDoesNotExplainALoss() {
    bob.delete(KEY).acknowledged();
    ann.write(KEY, 1).acknowledged();
    settle();
    assertFound(LOST_UPDATE);
  }

  @Test
  void aDeletionWithoutAnOutcomeExplainsALoss() {
    Update<Integer> _ = bob.delete(KEY);
    ann.write(KEY, 1).acknowledged();
    settle();
    assertFound();
  }

  @Test
  void aRejectedDeletionDoesNotExplainALoss() {
    ann.write(KEY, 1).acknowledged();
    bob.delete(KEY).rejected();
    settle();
    assertFound(LOST_UPDATE);
  }

  @Test
  void aDeletionThatDidNotSeeAValueDoesNotExplainItsLoss() {
    ann.write(KEY, 1).acknowledged();
    bob.delete(KEY).replaces(List.of()).acknowledged();
    settle();
    assertFound(LOST_UPDATE);
  }

  @Test
  void aDeletionMayReplaceMoreThanIsKnownButNotLess() {
    ann.write(KEY, 1).acknowledged();
    history.session("cat").write(KEY, 2).acknowledged();
    bob.delete(KEY).replacesAtLeast(List.of(1)).acknowledged();
    settle(1);
    assertFound(RESURRECTION);
  }

  @Test
  void twoWritesDoNotExplainEachOthersLoss() {
    Update<Integer> first = ann.write(KEY, 1);
    bob.write(KEY, 2).acknowledged();
    first.acknowledged();
    settle();
    assertFound(LOST_UPDATE, LOST_UPDATE);
  }

  @Test
  void aChainThroughAnUnacknowledgedWriteExplainsALoss() {
    ann.write(KEY, 1).acknowledged();
    bob.write(KEY, 2).indeterminate();
    history.session("cat").write(KEY, 3).replaces(List.of(2)).acknowledged();
    settle(3);
    assertFound();
  }

  @Test
  void aWithdrawnAcknowledgementPromisesNothing() {
    Update<Integer> write = ann.write(KEY, 1);
    write.acknowledged();
    write.indeterminate();
    settle();
    assertFound();
  }

  @Test
  void anIncrementIsNotSupersededByALaterOne() {
    ann.add(KEY, 1).acknowledged();
    ann.add(KEY, 2).acknowledged();
    settle(2);
    assertFound(LOST_UPDATE);
  }

  @Test
  void aValueReturnsIfItsSuccessorWasDeleted() {
    ann.write(KEY, 1).acknowledged();
    ann.write(KEY, 2).acknowledged();
    bob.read(KEY).returned(List.of(2));
    bob.delete(KEY).acknowledged();
    settle(1);
    assertFound(RESURRECTION);
  }

  @Test
  void aValueThatWasNotWrittenIsAPhantomEvenIfItIsRejectedLater() {
    Update<Integer> write = ann.write(KEY, 1);
    bob.read(KEY).returned(List.of(1, 7));
    write.rejected();
    assertFound(PHANTOM, PHANTOM);
  }

  @Test
  void aSessionMustReadItsWritesAndDeletions() {
    ann.write(KEY, 1).acknowledged();
    ann.read(KEY).returned(List.of());
    bob.write("other", 1).acknowledged();
    bob.delete("other").acknowledged();
    bob.read("other").returned(List.of(1));
    assertFound(READ_YOUR_WRITES, READ_YOUR_WRITES);
  }

  @Test
  void aReadNeedNotReflectWhatEndedAfterItBegan() {
    Update<Integer> write = ann.write(KEY, 1);
    Session.Read<Integer> early = ann.read(KEY);
    write.acknowledged();
    ann.read(KEY).returned(List.of(1));
    early.returned(List.of());
    assertFound();
  }

  @Test
  void aValueThatASessionSawDisappearMustNotReturn() {
    ann.write(KEY, 1).acknowledged();
    ann.delete(KEY).acknowledged();
    bob.read(KEY).returned(List.of(1));
    bob.read(KEY).returned(List.of());
    assertFound();
    bob.read(KEY).returned(List.of(1));
    assertFound(MONOTONIC_READS);
  }

  @Test
  void aValueMustNotAppearBesideItsSuccessor() {
    ann.write(KEY, 1).acknowledged();
    ann.write(KEY, 2).acknowledged();
    history.session("cat").read(KEY).returned(List.of(1, 2));
    bob.read(KEY).returned(List.of(2));
    bob.write(KEY, 3).acknowledged();
    history.session("dan").read(KEY).returned(List.of(2, 3));
    assertFound(MONOTONIC_WRITES, WRITES_FOLLOW_READS);
  }

  @Test
  void aSessionWithoutGuaranteesMayReadAnything() {
    Session<String, Integer> roaming = history.session("roaming", List.of());
    roaming.write(KEY, 1).acknowledged();
    roaming.write(KEY, 2).acknowledged();
    roaming.read(KEY).returned(List.of(1, 2));
    roaming.read(KEY).returned(List.of());
    settle(1, 2);
    assertFound();
  }

  @Test
  void theEndOfASessionReleasesItsOperationsInFlight() {
    ann.write(KEY, 1).acknowledged();
    Session.Read<Integer> read = ann.read(KEY);
    Update<Integer> write = ann.write(KEY, 2);
    ann.end();
    read.returned(List.of());
    write.acknowledged();
    settle(1, 2);
    assertFound();
  }

  @Test
  void aTimestampMayBeatALaterWriteOfAnotherSessionButNotOfItsOwn() {
    for (String second : List.of("ann", "bob")) {
      ReplicaHistory<String, Integer> timed = ReplicaHistory.lastWriterWins();
      Session<String, Integer> first = timed.session("ann");
      first.write(KEY, 1).acknowledged();
      (second.equals("ann") ? first : timed.session(second)).write(KEY, 2).acknowledged();
      timed.settled("n1", Map.of(KEY, List.of(1)));
      assertEquals(
          second.equals("ann") ? List.of(RESURRECTION, LOST_UPDATE) : List.of(),
          timed.anomalies().stream().map(Anomaly::kind).toList());
    }
  }

  @Test
  void misuseIsRefused() {
    Update<Integer> write = ann.write(KEY, 1);
    write.rejected();
    assertThrows(IllegalStateException.class, write::acknowledged);
    assertThrows(IllegalArgumentException.class, () -> bob.write(KEY, 1));
    assertThrows(IllegalStateException.class, history::check);
  }
}
