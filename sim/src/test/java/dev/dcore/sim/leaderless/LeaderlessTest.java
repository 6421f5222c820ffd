package dev.dcore.sim.leaderless;

import static dev.dcore.kernel.crdt.Consistency.ALL;
import static dev.dcore.kernel.crdt.Consistency.MAJORITY;
import static dev.dcore.kernel.crdt.Consistency.ONE;
import static dev.dcore.sim.leaderless.Trio.COUNTER;
import static dev.dcore.sim.leaderless.Trio.HASTY;
import static dev.dcore.sim.leaderless.Trio.MAP;
import static dev.dcore.sim.leaderless.Trio.delete;
import static dev.dcore.sim.leaderless.Trio.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.leaderless.Change;
import dev.dcore.kernel.leaderless.Entry;
import dev.dcore.kernel.leaderless.Kind;
import dev.dcore.kernel.leaderless.Leaderless;
import dev.dcore.kernel.leaderless.LeaderlessConfig;
import dev.dcore.kernel.leaderless.Limits;
import dev.dcore.kernel.leaderless.ObjectId;
import dev.dcore.kernel.leaderless.Questions;
import dev.dcore.kernel.leaderless.Questions.Listed;
import dev.dcore.kernel.leaderless.Questions.Page;
import dev.dcore.kernel.leaderless.Status;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import dev.dcore.sim.runtime.SimProcess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One story for each rule of the protocol. The scenario `crdt` combines them at random.
@Tag("slow")
class LeaderlessTest {
  private static final LeaderlessConfig DEFAULT = LeaderlessConfig.DEFAULT;
  private static final byte[] START = {};

  @Test
  void anUnusedReplicaHasNoFileEvenAfterLocalReads() {
    Trio trio = new Trio(DEFAULT);
    assertEquals(List.of(), trio.values(trio.n1, "k"));
    assertEquals(0, trio.ask(trio.n1, new Questions.Size(MAP)).get());
    assertFalse(trio.status(trio.n1).active());
    assertFalse(trio.n1.disk().image().keySet().toString().contains("crdt"));

    trio.put(trio.n2, "k", "v");
    trio.settle();
    assertTrue(trio.n1.disk().image().keySet().toString().contains("crdt"));
  }

  @Test
  void anUpdateReachesAllMembersWithoutRepair() {
    Trio trio = Trio.enrolled(DEFAULT);
    long repaired = trio.status(trio.n3).counts().repairedRows();
    trio.put(trio.n2, "k", "v");
    trio.cluster.runFor(Duration.ofMillis(100));

    assertEquals(List.of("v"), trio.values(trio.n3, "k"));
    assertEquals(repaired, trio.status(trio.n3).counts().repairedRows());
    assertEquals(0, trio.status(trio.n3).residualRows());
    assertEquals(1, trio.status(trio.n3).lineages());
  }

  @Test
  void concurrentValuesAreKeptUntilOneReplacesThem() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.isolate(trio.n1);
    trio.put(trio.n1, "first", "a");
    trio.put(trio.n2, "first", "b");
    Entry seen = trio.read(trio.n2, MAP, "first", ONE).get();
    trio.heal();
    trio.settle();
    assertEquals(List.of("a", "b"), trio.values(trio.n3, "first"));

    trio.apply(trio.n3, MAP, new Change.Replace(seen.key(), seen.dots(), Bytes.utf8("c")));
    assertEquals(List.of("a", "c"), trio.values(trio.n3, "first"));
  }

  @Test
  void aDiscardSparesTheWriteThatItsCallerHasNotRead() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.put(trio.n1, "k", "old");
    Entry old = trio.read(trio.n1, MAP, "k", ONE).get();
    trio.put(trio.n1, "k", "new");
    trio.apply(trio.n1, MAP, new Change.Discard(old.key(), old.dots()));
    assertEquals(List.of("new"), trio.values(trio.n1, "k"));

    Entry now = trio.read(trio.n1, MAP, "k", ONE).get();
    trio.apply(trio.n1, MAP, new Change.Discard(now.key(), now.dots()));
    trio.settle();
    assertEquals(List.of(), trio.values(trio.n3, "k"));
  }

  @Test
  void deletedKeysLeaveNothingBehindAndDoNotReturn() {
    Trio trio = Trio.enrolled(DEFAULT);
    long bytes = trio.status(trio.n3).bytes();
    trio.applyAll(trio.n1, 5_000, i -> put("k" + i, "v"));
    trio.settle();
    trio.n3.kill();
    trio.applyAll(trio.n2, 5_000, i -> delete("k" + i));
    trio.start(trio.n3);
    trio.settle();

    assertEquals(1, trio.status(trio.n1).entries());
    assertEquals(bytes, trio.status(trio.n3).bytes());
  }

  @Test
  void aRepairThatACrashInterruptsLosesNothing() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.n3.kill();
    trio.applyAll(trio.n1, 2_000, i -> put("k" + i, "v".repeat(1_000)));
    trio.n3.start();
    while (trio.status(trio.n3).entries() < 1_000) {
      trio.cluster.runFor(Duration.ofNanos(100_000));
    }
    trio.isolate(trio.n3);
    trio.restart(trio.n3);
    long kept = trio.status(trio.n3).entries();
    assertTrue(kept > 1 && kept < 2_001, "the crash came in the middle: " + kept);
    trio.heal();
    trio.settle();

    assertEquals(2_001, trio.status(trio.n1).entries());
  }

  @Test
  void repairCostsWhatDiffers() {
    long small = bytesToRepair100(500);
    long large = bytesToRepair100(10_000);
    assertTrue(large < 3 * small, small + " bytes, and for 20 times the data " + large);
  }

  private static long bytesToRepair100(int entries) {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.n2.kill();
    trio.applyAll(trio.n1, entries, i -> put("k" + i, "v".repeat(64)));
    trio.settle();
    trio.n3.kill();
    trio.applyAll(trio.n1, 100, i -> put("k" + i, "w".repeat(64)));
    trio.restart(trio.n1);
    long before = trio.cluster.simulation().network().counters().bytes();
    trio.start(trio.n3);
    trio.settle();
    assertEquals(100, trio.status(trio.n3).counts().repairedRows());
    return trio.cluster.simulation().network().counters().bytes() - before;
  }

  @Test
  void aRestoredDirectoryReusesNoDotAndRevivesNothing() {
    Trio trio = Trio.enrolled(HASTY);
    trio.n3.kill();
    Map<String, byte[]> backup = trio.n3.disk().image();
    trio.start(trio.n3);
    trio.apply(trio.n3, MAP, put("before", "1"), delete("first"));
    retireAllWriters(trio);

    trio.n3.kill();
    trio.n3.disk().wipe();
    trio.n3.disk().load(backup);
    trio.isolate(trio.n3);
    trio.start(trio.n3);
    trio.put(trio.n3, "after", "2");
    trio.heal();
    trio.settle();

    assertEquals(List.of("1"), trio.values(trio.n3, "before"));
    assertEquals(List.of("2"), trio.values(trio.n1, "after"));
    assertEquals(List.of(), trio.values(trio.n3, "first"));
  }

  @Test
  void restartsGrowNeitherTheVectorNorACounter() {
    Trio trio = Trio.enrolled(HASTY);
    for (int i = 0; i < 12; i++) {
      SimProcess node = trio.cluster.nodes().get(i % 3);
      trio.restart(node);
      trio.apply(node, COUNTER, new Change.Add(5));
    }
    trio.settle();
    retireAllWriters(trio);
    pullFromAll(trio);
    // Both sides fold the same shares.
    trio.isolate(trio.n1);
    trio.apply(trio.n1, COUNTER, new Change.Add(1));
    trio.apply(trio.n2, COUNTER, new Change.Add(-3));
    trio.heal();
    trio.settle();

    Entry counter = trio.read(trio.n3, COUNTER, "", ONE).get();
    assertEquals(58, counter.count());
    assertEquals(4, counter.siblings().size());
    for (SimProcess node : trio.cluster.nodes()) {
      assertEquals(0, trio.status(node).counts().discardedWriters());
    }
  }

  @Test
  void aCounterStaysSmallIfMembersAddOnlyJustAfterTheirStart() {
    Trio trio = Trio.enrolled(HASTY);
    for (int i = 0; i < 34; i++) {
      if (i == 32) {
        retireAllWriters(trio);
        pullFromAll(trio);
      }
      trio.isolate(trio.n2);
      trio.restart(trio.n2);
      trio.apply(trio.n2, COUNTER, new Change.Add(1));
      trio.heal();
    }
    trio.settle();
    trio.await("it is folded", () -> trio.read(trio.n1, COUNTER, "", ONE).get().dots().size() < 9);

    assertEquals(34, trio.read(trio.n1, COUNTER, "", ONE).get().count());
  }

  @Test
  void aConcurrentFoldDoesNotUndoTheDeletionOfACounter() {
    Trio trio = Trio.enrolled(HASTY);
    trio.apply(trio.n2, COUNTER, new Change.Add(5_000));
    retireAllWriters(trio);
    pullFromAll(trio);
    trio.isolate(trio.n3);
    trio.apply(trio.n1, COUNTER, delete(""));
    trio.apply(trio.n3, COUNTER, new Change.Add(1));
    assertEquals(1, Data.folds(trio.read(trio.n3, COUNTER, "", ONE).get()).size());
    trio.heal();
    trio.settle();

    assertEquals(1, trio.read(trio.n2, COUNTER, "", ONE).get().count());
  }

  @Test
  void nothingIsFoldedWhileAMemberMayDeleteWithoutTheFloor() {
    Trio trio = Trio.enrolled(HASTY);
    trio.apply(trio.n2, COUNTER, new Change.Add(5_000));
    trio.n1.pause();
    addWriters(trio);
    trio.cluster.runFor(HASTY.writerAge());
    trio.n1.resume();
    while (trio.status(trio.n1).writers() > 0) {
      trio.cluster.runFor(Duration.ofMillis(5));
    }
    trio.isolate(trio.n3);
    assertTrue(trio.status(trio.n3).writers() > 0, "n3 lacks the floor");
    trio.apply(trio.n3, COUNTER, delete(""));
    pullFromAll(trio);
    trio.apply(trio.n1, COUNTER, new Change.Add(1));
    trio.heal();
    trio.settle();

    assertEquals(1, trio.read(trio.n2, COUNTER, "", ONE).get().count());
  }

  @Test
  void aForgottenMembersWriteIsKeptUnlessWhatItReplacedIsGone() {
    Trio trio = Trio.enrolled(HASTY);
    trio.apply(trio.n1, MAP, put("kept", "old"), put("deleted", "old"), put("replaced", "old"));
    trio.settle();
    trio.isolate(trio.n3);
    for (String value : List.of("late", "later")) {
      trio.apply(trio.n3, MAP, put("kept", value), put("deleted", value), put("replaced", value));
      trio.restart(trio.n3);
    }
    trio.n3.kill();
    trio.await("n3 is forgotten", () -> trio.ask(trio.n1, new Questions.Forget("n3")).ok());
    trio.apply(trio.n1, MAP, delete("deleted"), put("replaced", "new"));
    retireAllWriters(trio);
    trio.heal();
    trio.start(trio.n3);
    trio.settle();

    assertEquals(List.of("later"), trio.values(trio.n1, "kept"));
    assertEquals(List.of(), trio.values(trio.n1, "deleted"));
    assertEquals(List.of("new"), trio.values(trio.n1, "replaced"));
  }

  /// This is what `dcore crdt forget` advises.
  @Test
  void forgottenMembersThatReturnOneAtATimeKeepAKeyThatBothOverwrote() {
    Trio trio = Trio.enrolled(HASTY, 4);
    List<SimProcess> away = trio.cluster.nodes().subList(2, 4);
    for (SimProcess node : away) {
      trio.isolate(node);
      trio.put(node, "first", node.name());
      node.losePower();
      trio.await(
          "it is forgotten", () -> trio.ask(trio.n1, new Questions.Forget(node.name())).ok());
    }
    retireAllWriters(trio);
    trio.heal();
    for (SimProcess node : away) {
      trio.start(node);
      trio.settle();
      assertEquals(List.of("n3"), trio.values(node, "first"));
    }
  }

  @Test
  void noWriterIsRetiredWhileAMemberIsAway() {
    Trio trio = Trio.enrolled(HASTY);
    trio.isolate(trio.n3);
    trio.put(trio.n3, "unsent", "1");
    addWriters(trio);
    trio.cluster.runFor(Duration.ofSeconds(40));
    assertTrue(trio.status(trio.n1).writers() > 3);

    trio.heal();
    retireAllWriters(trio);
    assertEquals(List.of("1"), trio.values(trio.n1, "unsent"));
  }

  @Test
  void aForgottenMemberReportsItsLostUpdatesAndRevivesNothing() {
    Trio trio = Trio.enrolled(HASTY);
    assertEquals(
        ErrorCode.FAILED_PRECONDITION,
        trio.ask(trio.n1, new Questions.Forget("n3")).refusal().code());
    trio.isolate(trio.n3);
    trio.put(trio.n3, "unsent", "1");
    trio.n3.kill();
    trio.await("n3 is forgotten", () -> trio.ask(trio.n1, new Questions.Forget("n3")).ok());
    trio.apply(trio.n1, MAP, delete("first"));
    retireAllWriters(trio);

    trio.heal();
    trio.start(trio.n3);
    trio.await("n3 enrols again", () -> trio.status(trio.n1).roster().size() == 3);
    trio.settle();
    assertEquals(List.of(), trio.values(trio.n3, "unsent"));
    assertEquals(List.of(), trio.values(trio.n3, "first"));
    assertEquals(1, trio.status(trio.n3).counts().discardedWriters());
  }

  @Test
  void aForgottenMemberIsWarnedEvenIfAnotherForgottenOneHasItsUpdates() {
    Trio trio = Trio.enrolled(HASTY);
    trio.isolate(trio.n1);
    trio.put(trio.n2, "shared", "1");
    for (String name : List.of("n2", "n3")) {
      trio.await("it is forgotten", () -> trio.ask(trio.n1, new Questions.Forget(name)).ok());
    }
    trio.heal();
    trio.await(
        "n2 is warned",
        () ->
            trio.cluster.lately().stream()
                .anyMatch(line -> line.contains("n2 forgotten-while-away")));
  }

  @Test
  void aDirectoryThatStartsUnderAnotherNameReplacesItsEntry() {
    Trio trio = Trio.enrolled(HASTY);
    trio.n3.kill();
    SimProcess renamed = trio.cluster.simulation().add("simulated", "n4", List.of("n1"));
    renamed.services(List.of(host -> new Leaderless(host, HASTY)));
    renamed.disk().load(trio.n3.disk().image());
    trio.start(renamed);
    trio.await(
        "n4 takes the place of n3",
        () -> CrdtCluster.roster(trio.status(trio.n1)).equals(List.of("n1", "n2", "n4")));
  }

  @Test
  void aRestoredMemberIgnoresRepliesToItsEarlierRun() {
    Trio trio = Trio.enrolled(HASTY);
    var backup = trio.n3.disk().image();
    trio.n3.kill();
    trio.cluster.runFor(Duration.ofMillis(50)); // n2 must reply on a new stream
    trio.n2.pause();
    for (String key : List.of("earlier", "later")) {
      if (trio.n3.running()) {
        trio.n3.losePower();
      }
      trio.n3.disk().load(backup);
      trio.start(trio.n3);
      trio.n3.ask(
          new Questions.Read(MAP, Bytes.utf8(key), Consistency.ALL, Trio.TIMEOUT_NANOS), _ -> {});
      trio.cluster.runFor(Duration.ofMillis(50));
    }
    trio.n2.resume();
    trio.cluster.runFor(Duration.ofMillis(200));
    assertEquals(
        List.of(),
        trio.cluster.lately().stream().filter(line -> line.contains("message-dropped")).toList());
  }

  @Test
  void aForgottenMemberTakesNoAcknowledgedAdditionWithIt() {
    Trio trio = Trio.enrolled(HASTY);
    trio.apply(trio.n2, COUNTER, new Change.Add(100));
    retireAllWriters(trio);
    pullFromAll(trio);
    ObjectId other = new ObjectId("other", Kind.COUNTER);
    assertEquals(Refusal.NONE, trio.update(trio.n3, other, ALL, new Change.Add(100)));
    trio.isolate(trio.n3);
    // One replaces a retired share with a fold, and the other replaces this writer's own share.
    trio.apply(trio.n3, COUNTER, new Change.Add(1));
    trio.apply(trio.n3, other, new Change.Add(1));
    trio.n3.kill();
    trio.await("n3 is forgotten", () -> trio.ask(trio.n1, new Questions.Forget("n3")).ok());
    retireAllWriters(trio);
    trio.heal();
    trio.start(trio.n3);
    trio.settle();

    assertEquals(100, trio.read(trio.n1, COUNTER, "", ONE).get().count());
    assertEquals(101, trio.read(trio.n1, other, "", ONE).get().count());
  }

  @Test
  void aRestoredMemberThatRetiresAloneKeepsTheFoldOfALineageThatItNeverKnew() {
    Trio trio = new Trio(HASTY);
    trio.isolate(trio.n1);
    trio.put(trio.n1, "alone", "1");
    var backup = trio.n1.disk().image();
    trio.apply(trio.n3, COUNTER, new Change.Add(100));
    trio.heal();
    trio.await("all enrol", () -> trio.status(trio.n1).roster().size() == 3);
    retireAllWriters(trio);
    pullFromAll(trio);
    trio.apply(trio.n1, COUNTER, new Change.Add(0));
    trio.settle();

    trio.isolate(trio.n1);
    trio.n1.losePower();
    trio.n1.disk().load(backup);
    trio.cluster.runFor(HASTY.writerAge().multipliedBy(2));
    trio.start(trio.n1);
    trio.put(trio.n1, "alone", "2");
    trio.await("n1 retires its writers", () -> trio.status(trio.n1).writers() == 0);
    trio.heal();
    trio.settle();

    assertEquals(100, trio.read(trio.n1, COUNTER, "", ONE).get().count());
  }

  @Test
  void aRestoredMemberRetiresNothingUntilItKnowsAsManyReplicasAsAreConfigured() {
    Trio trio = new Trio(HASTY.withReplicasMin(3));
    trio.isolate(trio.n1);
    trio.put(trio.n1, "alone", "1");
    var backup = trio.n1.disk().image();
    trio.heal();
    trio.await("all enrol", () -> trio.status(trio.n1).roster().size() == 3);
    trio.put(trio.n1, "later", "kept");
    trio.settle();

    trio.isolate(trio.n1);
    trio.n1.losePower();
    trio.n1.disk().load(backup);
    trio.cluster.runFor(HASTY.writerAge().multipliedBy(2));
    trio.start(trio.n1);
    trio.put(trio.n1, "alone", "2");
    trio.cluster.runFor(HASTY.writerAge().multipliedBy(5));
    trio.heal();
    trio.settle();

    assertEquals(List.of("kept"), trio.values(trio.n2, "later"));
  }

  @Test
  void membersThatHaveNeverMetKeepTheirDataThroughRetirements() {
    Trio trio = new Trio(HASTY);
    trio.isolate(trio.n3);
    trio.put(trio.n1, "ours", "1");
    for (int i = 0; i < 3; i++) {
      trio.put(trio.n3, "theirs" + i, "2");
      trio.restart(trio.n3);
    }
    addWriters(trio);
    trio.await(
        "both sides retire",
        () -> trio.status(trio.n3).writers() <= 1 && trio.status(trio.n2).writers() <= 2);
    trio.heal();
    trio.settle();

    assertEquals(5, trio.status(trio.n2).entries());
    assertEquals(2, trio.status(trio.n2).lineages());
  }

  @Test
  void aMemberThatTheRosterListsFoundsNoLineageForWantOfAWelcome() {
    Trio trio = new Trio(HASTY);
    var unwelcomed = trio.n3.disk().image();
    trio.put(trio.n1, "first", "1");
    trio.await("all enrol", () -> trio.status(trio.n1).roster().size() == 3);
    trio.settle();
    trio.n3.losePower();
    trio.n3.disk().load(unwelcomed);
    // Members that have forgotten themselves welcome nobody, but still serve repairs.
    assertTrue(trio.ask(trio.n1, new Questions.Forget("n1")).ok());
    assertTrue(trio.ask(trio.n2, new Questions.Forget("n2")).ok());
    trio.start(trio.n3);
    trio.await("n3 has a complete copy", () -> trio.status(trio.n3).lineages() == 1);

    trio.put(trio.n3, "second", "2");
    trio.settle();
    assertEquals(1, trio.status(trio.n3).lineages());
    assertEquals(List.of("2"), trio.values(trio.n1, "second"));
  }

  @Test
  void aMemberWithAnEmptiedDiskReplacesItself() {
    Trio trio = Trio.enrolled(HASTY);
    trio.n3.kill();
    trio.n3.disk().wipe();
    trio.start(trio.n3);
    retireAllWriters(trio);

    assertEquals(3, trio.status(trio.n1).replicas());
    assertEquals(List.of("1"), trio.values(trio.n3, "first"));
  }

  @Test
  void quorumsCountMembersThatAreDead() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.isolate(trio.n1);
    trio.cluster.runFor(Duration.ofSeconds(60));

    assertEquals(ErrorCode.UNAVAILABLE, trio.update(trio.n1, MAP, MAJORITY, put("k", "a")).code());
    assertEquals(List.of(), trio.values(trio.n1, "k"));
    assertEquals(Refusal.NONE, trio.update(trio.n2, MAP, MAJORITY, put("k", "b")));
    assertEquals(ErrorCode.UNAVAILABLE, trio.read(trio.n2, MAP, "k", ALL).refusal().code());
    assertEquals(new Status.Peer("n1", false, 1, 0, 0), withoutTime(trio.status(trio.n2)));
  }

  private static Status.Peer withoutTime(Status status) {
    Status.Peer peer = status.roster().getFirst();
    return new Status.Peer(peer.name(), peer.reachable(), peer.behind(), peer.ahead(), 0);
  }

  @Test
  void aQuorumWriteReplacesWhatAnotherQuorumWrote() {
    Trio trio = Trio.enrolled(DEFAULT.withRepairPeriod(Duration.ofHours(1)));
    missedByN1(trio);
    assertEquals(Refusal.NONE, trio.update(trio.n1, MAP, MAJORITY, put("k", "new")));
    assertEquals(List.of("new"), trio.values(trio.n2, "k"));
  }

  @Test
  void aQuorumReadRepairsBeforeItAnswers() {
    Trio trio = Trio.enrolled(DEFAULT.withRepairPeriod(Duration.ofHours(1)));
    missedByN1(trio);
    assertEquals(List.of("old"), Trio.values(trio.read(trio.n2, MAP, "k", ALL).get()));
    assertEquals(List.of("old"), trio.values(trio.n1, "k"));
  }

  private static void missedByN1(Trio trio) {
    trio.cluster.simulation().network().cut(trio.n3.index(), trio.n1.index());
    assertEquals(Refusal.NONE, trio.update(trio.n3, MAP, MAJORITY, put("k", "old")));
    trio.cluster.runFor(Duration.ofSeconds(3));
    trio.heal();
    assertEquals(List.of(), trio.values(trio.n1, "k"));
  }

  @Test
  void aWriteThatTooFewConfirmIsIndeterminate() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.n3.disk().hang();
    assertEquals(ErrorCode.INDETERMINATE, trio.update(trio.n1, MAP, ALL, put("k", "v")).code());
    assertEquals(List.of(), trio.values(trio.n3, "k"));
    trio.n3.disk().answer();
    trio.await("it takes effect", () -> trio.values(trio.n3, "k").equals(List.of("v")));
  }

  @Test
  void aMemberWithoutTheServiceIsNoReplica() {
    Trio trio = new Trio(DEFAULT);
    trio.n3.kill();
    trio.n3.services(List.of());
    trio.start(trio.n3);
    trio.cluster.runFor(Duration.ofSeconds(2));

    assertEquals(Refusal.NONE, trio.update(trio.n1, MAP, ALL, put("k", "v")));
    assertEquals(List.of("v"), trio.values(trio.n2, "k"));
    assertEquals(2, trio.status(trio.n1).replicas());
  }

  @Test
  void theFirstUpdateDoesNotWaitForMembersWithoutTheService() {
    Trio trio = new Trio(DEFAULT);
    for (SimProcess node : List.of(trio.n2, trio.n3)) {
      node.services(List.of());
      trio.restart(node);
    }
    trio.cluster.runFor(Duration.ofSeconds(2));
    long startNanos = trio.cluster.nowNanos();
    trio.put(trio.n1, "k", "v");
    assertTrue(trio.cluster.nowNanos() - startNanos < Duration.ofMillis(500).toNanos());
  }

  @Test
  void aFailedDiskStopsTheReplicaWithoutAnAcknowledgement() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.n2.disk().failWith(1);
    assertEquals(ErrorCode.INDETERMINATE, trio.update(trio.n2, MAP, ONE, put("k", "v")).code());
    assertEquals(ErrorCode.UNAVAILABLE, trio.update(trio.n2, MAP, ONE, put("k", "w")).code());
    assertEquals(List.of(), trio.values(trio.n1, "k"));
  }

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
    List<SavedDot> dots =
        IntStream.rangeClosed(1, Limits.WRITERS_MAX)
            .mapToObj(i -> new SavedDot(0, i, 0, 1))
            .toList();
    plant(trio, new SavedHeader(1, new SavedVector(dots), 7, 0, new SavedVector(List.of())));

    assertEquals(ErrorCode.LIMIT_EXCEEDED, trio.update(trio.n1, MAP, ONE, put("k", "v")).code());
    trio.apply(trio.n1, MAP, delete("k"));
  }

  @Test
  void filesOfALaterFormatAreRefused() {
    Trio trio = new Trio(DEFAULT);
    SavedVector empty = new SavedVector(List.of());
    plant(trio, new SavedHeader(2, empty, 7, 0, empty));

    Refusal refusal = trio.update(trio.n1, MAP, ONE, put("k", "v"));
    assertEquals(ErrorCode.UNAVAILABLE, refusal.code());
    assertTrue(refusal.sentence().contains("format 2"), refusal.sentence());
  }

  record SavedDot(long lineage, long epoch, long id, long counter) {}

  record SavedVector(List<SavedDot> dots) {}

  record SavedHeader(int version, SavedVector seen, long lineage, long epoch, SavedVector unsent) {}

  /// Restarts n1 on a replica that has only this header.
  private static void plant(Trio trio, SavedHeader header) {
    byte[] bytes = RecordCodec.plain("header", SavedHeader.class).encode(header);
    List<DurableKeys.Edit> edits = List.of(new DurableKeys.Edit(new byte[] {'h'}, bytes));
    Service.Factory planter =
        host -> {
          DurableKeys keys = host.keys("dcore-crdt");
          return new Service() {
            @Override
            public void start(NodeIdentity self) {
              keys.open(_ -> keys.write(edits, _ -> {}));
            }
          };
        };
    trio.n1.services(List.of(planter));
    trio.restart(trio.n1);
    trio.n1.services(List.of(host -> new Leaderless(host, DEFAULT)));
    trio.restart(trio.n1);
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

  /// Adds concurrent values of the largest size until one is refused, and returns their number.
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
  void pagesReturnEveryEntryAndObjectOnce() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.applyAll(trio.n1, 299, i -> put("k" + (100 + i), "v"));
    trio.apply(trio.n1, COUNTER, new Change.Add(1));
    List<String> keys = new ArrayList<>();
    for (byte[] from = START; from != null; ) {
      Page<Entry> page = trio.ask(trio.n1, new Questions.Scan(MAP, from, 100)).get();
      page.items().forEach(entry -> keys.add(new String(entry.key(), StandardCharsets.UTF_8)));
      from = page.next();
    }
    List<Listed> objects = new ArrayList<>();
    for (byte[] from = START; from != null; ) {
      Page<Listed> page = trio.ask(trio.n1, new Questions.ListObjects("", from, 1)).get();
      objects.addAll(page.items());
      from = page.next();
    }

    assertEquals(300, keys.size());
    assertEquals(keys.stream().distinct().sorted().toList(), keys);
    assertEquals(List.of(new Listed(COUNTER, 1), new Listed(MAP, 300)), objects);
  }

  @Test
  void aSubscriberHearsRemoteChangesUntilItUnsubscribes() {
    Trio trio = new Trio(DEFAULT);
    List<List<String>> heard = new ArrayList<>();
    var subscription = new Questions.Subscribe(MAP, entry -> heard.add(Trio.values(entry)));
    assertTrue(trio.ask(trio.n2, subscription));
    for (Change change : List.of(put("k", "v"), delete("k"))) {
      trio.apply(trio.n1, MAP, change);
      trio.cluster.runFor(Duration.ofSeconds(1));
    }
    assertTrue(trio.ask(trio.n2, new Questions.Unsubscribe(subscription)));
    trio.put(trio.n2, "k", "unheard");

    assertEquals(List.of(List.of("v"), List.of()), heard);
  }

  @Test
  void aSubscriberHearsAChangeThatWasOnItsWayToTheDisk() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.n2.disk().hang();
    trio.put(trio.n1, "k", "v");
    trio.cluster.runFor(Duration.ofMillis(100));
    List<List<String>> heard = new ArrayList<>();
    trio.ask(trio.n2, new Questions.Subscribe(MAP, entry -> heard.add(Trio.values(entry))));
    assertEquals(List.of(), trio.values(trio.n2, "k"));
    trio.n2.disk().answer();
    trio.cluster.runFor(Duration.ofSeconds(1));
    assertEquals(List.of(List.of("v")), heard);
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
  void aMemberThatHasDepartedKeepsWhatItWroteWhileCutOff() {
    Trio trio = withN3Departed();
    trio.isolate(trio.n3);
    trio.start(trio.n3);
    trio.put(trio.n3, "first", "offline");
    addWriters(trio);
    trio.cluster.runFor(Duration.ofSeconds(15));
    trio.heal();
    trio.await("n3 enrols again", () -> trio.status(trio.n1).roster().size() == 3);
    assertFalse(trio.cluster.lately().toString().contains("forgotten-while-away"));
    retireAllWriters(trio);
    assertEquals(List.of("offline"), trio.values(trio.n1, "first"));
  }

  @Test
  void aMemberThatLeftLongAgoIsForgottenOnceWritersPileUp() {
    Trio trio = withN3Departed();
    long lineage = writerOfN1(trio).lineage();
    sendFromN2(
        trio,
        IntStream.range(0, 130)
            .mapToObj(i -> SentDelta.of(new SavedDot(lineage, 1, i, 1)))
            .toList());
    trio.cluster.runFor(HASTY.absenceMax().dividedBy(2));
    assertTrue(trio.status(trio.n1).writers() > 130);
    trio.restart(trio.n1);
    trio.restart(trio.n2);
    trio.cluster.runFor(HASTY.absenceMax().dividedBy(2).plusSeconds(10));
    assertTrue(trio.status(trio.n1).writers() < 20);
    assertFalse(trio.ask(trio.n1, new Questions.Forget("n3")).get());
  }

  /// Where members come and go all the time, one departure is always recent.
  @Test
  void aRecentDepartureDoesNotLetWritersReachTheirLimit() {
    Trio trio = withN3Departed();
    long lineage = writerOfN1(trio).lineage();
    sendFromN2(
        trio,
        IntStream.range(0, Limits.WRITERS_MAX / 2 + 10)
            .mapToObj(i -> SentDelta.of(new SavedDot(lineage, 1, i, 1)))
            .toList());
    assertTrue(trio.status(trio.n1).writers() > Limits.WRITERS_MAX / 2);

    trio.cluster.runFor(Duration.ofSeconds(10));

    assertTrue(trio.status(trio.n1).writers() < 20);
  }

  private static Trio withN3Departed() {
    Trio trio = Trio.enrolled(HASTY);
    trio.stop(trio.n3);
    assertEquals(2, trio.status(trio.n1).replicas());
    return trio;
  }

  @Test
  void aMemberThatForgetsItselfAndKeepsRunningEnrolsAgain() {
    Trio trio = Trio.enrolled(DEFAULT);
    assertTrue(trio.ask(trio.n3, new Questions.Forget("n3")).get());
    trio.cluster.runFor(Duration.ofSeconds(30));
    assertEquals(2, trio.status(trio.n1).roster().size());
    trio.await("n3 enrols again", () -> trio.status(trio.n1).roster().size() == 3);
  }

  @Test
  void aPeerThatClaimsAWritersLastDotDoesNotStopIt() {
    Trio trio = Trio.enrolled(DEFAULT);
    Writer own = writerOfN1(trio);
    SavedDot last = new SavedDot(own.lineage(), own.epoch(), own.id(), 1L << 62);
    sendFromN2(trio, List.of(SentDelta.of(last)));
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
    sendFromN2(trio, List.of(new SentDelta(rows, new SavedVector(List.of()), 0, ahead)));
    assertEquals(rows.size(), trio.status(trio.n1).residualRows());
    long before = trio.status(trio.n1).counts().bytesSent();
    trio.applyAll(trio.n1, rows.size(), i -> put("k" + i, ""));
    assertTrue(trio.status(trio.n1).counts().bytesSent() - before < 1 << 20);
    trio.await("n3 has the rows", () -> trio.status(trio.n3).entries() == rows.size() + 1);
  }

  private static Writer writerOfN1(Trio trio) {
    return trio.read(trio.n1, MAP, "first", ONE).get().dots().getFirst().writer();
  }

  @SuppressWarnings("ArrayRecordComponent") // It is only encoded.
  record SentRow(byte[] key, List<SavedDot> siblings, SavedVector residual) {}

  /// @param seen goes into the envelope
  record SentDelta(List<SentRow> rows, SavedVector span, long after, SavedVector seen) {
    static SentDelta of(SavedDot last) {
      SavedVector span = new SavedVector(List.of(last));
      return new SentDelta(List.of(), span, 0, span);
    }
  }

  /// Restarts n2 as a program that sends the deltas to all members, and then as a replica again.
  private static void sendFromN2(Trio trio, List<SentDelta> deltas) {
    var dot =
        RecordCodec.<SavedDot>of("dot")
            .fixed(1, SavedDot::lineage)
            .number(2, SavedDot::epoch)
            .fixed(3, SavedDot::id)
            .number(4, SavedDot::counter)
            .build(in -> new SavedDot(in.number(1), in.number(2), in.number(3), in.number(4)));
    var vector = RecordCodec.plain("vector", SavedVector.class, dot);
    var row = RecordCodec.plain("row", SentRow.class, dot, vector);
    var table =
        new MessageTable.Builder<SentDelta>()
            .plain(1, "Delta", SentDelta.class, row, vector, vector)
            .build();
    var envelope =
        RecordCodec.<SentDelta>of("envelope")
            .record(1, vector, SentDelta::seen)
            .oneOf(4, table, delta -> delta)
            .build(in -> in.oneOf(4, table));
    Service.Factory sender =
        host ->
            new Service() {
              @Override
              public void onMember(MemberEvent event) {
                for (SentDelta each : deltas) {
                  var _ = host.tell(event.member().id(), "dcore.crdt", envelope.encode(each));
                }
              }
            };
    trio.n2.services(List.of(sender));
    trio.restart(trio.n2);
    trio.cluster.runFor(Duration.ofSeconds(1));
    trio.n2.services(List.of(host -> new Leaderless(host, trio.config)));
    trio.restart(trio.n2);
  }

  /// Leaves more old writers than members, which makes a retirement due.
  private static void addWriters(Trio trio) {
    for (int i = 0; i < 4; i++) {
      trio.restart(trio.n2);
      trio.put(trio.n2, "padding", "" + i);
    }
    trio.cluster.runFor(Duration.ofSeconds(1));
  }

  /// Lets enough rounds of repair pass for every member to fold.
  private static void pullFromAll(Trio trio) {
    trio.cluster.runFor(HASTY.repairPeriod().multipliedBy(16));
  }

  private static void retireAllWriters(Trio trio) {
    trio.settle();
    List<SimProcess> running = trio.cluster.nodes().stream().filter(SimProcess::running).toList();
    trio.n1.pause();
    addWriters(trio);
    trio.cluster.runFor(HASTY.writerAge());
    trio.n1.resume();
    trio.await(
        "all writers are retired",
        () -> running.stream().allMatch(node -> trio.status(node).writers() == 0));
    trio.settle();
  }
}
