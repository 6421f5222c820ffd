package dev.dcore.sim.leaderless;

import static dev.dcore.kernel.crdt.Consistency.ALL;
import static dev.dcore.kernel.crdt.Consistency.ONE;
import static dev.dcore.sim.leaderless.Trio.COUNTER;
import static dev.dcore.sim.leaderless.Trio.HASTY;
import static dev.dcore.sim.leaderless.Trio.MAP;
import static dev.dcore.sim.leaderless.Trio.delete;
import static dev.dcore.sim.leaderless.Trio.put;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Entry;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.kernel.internal.protocols.crdt.Leaderless;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessTrace;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.leaderless.Forged.SavedDot;
import dev.dcore.sim.leaderless.Forged.SentDelta;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.transport.NetworkTap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Old writers are retired while members restart, are restored, depart or are forgotten.
@Tag("slow")
class RetirementTest {
  private static final LeaderlessConfig DEFAULT = LeaderlessConfig.DEFAULT;

  @Test
  void aRestoredDirectoryReusesNoDotAndRevivesNothing() {
    Trio trio = Trio.enrolled(HASTY);
    trio.n3.kill();
    Map<String, byte[]> backup = trio.n3.disk().image();
    trio.start(trio.n3);
    trio.apply(trio.n3, MAP, put("before", "1"), delete("first"));
    trio.retireAllWriters();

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
    trio.retireAllWriters();
    trio.pullFromAll();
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
        trio.retireAllWriters();
        trio.pullFromAll();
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
    trio.retireAllWriters();
    trio.pullFromAll();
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
    trio.addWriters();
    trio.cluster.runFor(HASTY.writerAge());
    trio.n1.resume();
    while (trio.status(trio.n1).writers() > 0) {
      trio.cluster.runFor(Duration.ofMillis(5));
    }
    trio.isolate(trio.n3);
    assertTrue(trio.status(trio.n3).writers() > 0, "n3 lacks the floor");
    trio.apply(trio.n3, COUNTER, delete(""));
    trio.pullFromAll();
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
    trio.retireAllWriters();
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
    trio.retireAllWriters();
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
    trio.addWriters();
    trio.cluster.runFor(Duration.ofSeconds(40));
    assertTrue(trio.status(trio.n1).writers() > 3);

    trio.heal();
    trio.retireAllWriters();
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
    trio.retireAllWriters();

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
  void aMemberThatOnlyAForgottenOneKnewIsWarnedOfTheRetirement() {
    Trio trio = Trio.enrolled(HASTY);
    trio.isolate(trio.n3);
    trio.put(trio.n3, "shared", "1");
    trio.n3.kill();
    trio.await("n3 is forgotten", () -> trio.ask(trio.n1, new Questions.Forget("n3")).ok());
    trio.retireAllWriters();

    trio.n1.pause();
    trio.n2.pause();
    trio.start(trio.n3);
    SimProcess n4 = trio.cluster.simulation().add("simulated", "n4", List.of("n3", "n1"));
    n4.services(List.of(host -> new Leaderless(host, HASTY)));
    trio.start(n4);
    trio.await("n4 enrols", () -> CrdtCluster.roster(trio.status(n4)).contains("n4"));
    trio.await("n4 has the update", () -> !trio.values(n4, "shared").isEmpty());
    trio.n3.kill();
    trio.n1.resume();
    trio.n2.resume();

    trio.await(
        "n4 is warned", () -> trio.cluster.lately().toString().contains("n4 forgotten-while-away"));
    trio.await("the update is lost", () -> trio.values(n4, "shared").isEmpty());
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
    List<String> answered = new ArrayList<>();
    for (String key : List.of("earlier", "later")) {
      if (trio.n3.running()) {
        trio.n3.losePower();
      }
      trio.n3.disk().load(backup);
      trio.start(trio.n3);
      trio.n3.ask(
          new Questions.Read(MAP, Bytes.utf8(key), Consistency.ALL, Trio.TIMEOUT_NANOS),
          answer -> answered.add(key + " " + answer.refusal()));
      trio.cluster.runFor(Duration.ofMillis(50));
    }
    List<String> arrived = new ArrayList<>();
    List<TraceEvent> dropped = new ArrayList<>();
    Simulation simulation = trio.cluster.simulation();
    simulation
        .network()
        .tap(
            new NetworkTap() {
              @Override
              public void streamFramePassed(
                  int from, int to, byte[] frame, long sentNanos, long arrivedNanos) {
                if (from == trio.n2.index() && to == trio.n3.index() && arrivedNanos != LOST) {
                  arrived.add(new String(frame, ISO_8859_1));
                }
              }
            });
    Observer drops =
        new Observer() {
          @Override
          public void traced(SimProcess process, TraceEvent event) {
            if (event instanceof LeaderlessTrace.ReplicaMessageDropped) {
              dropped.add(event);
            }
          }
        };
    simulation.observe(Observer.both(simulation.observer(), drops));
    assertEquals(List.of(), answered, "the read still waits for n2");

    trio.n2.resume();
    trio.cluster.runFor(Duration.ofMillis(200));

    assertTrue(
        arrived.stream().anyMatch(frame -> frame.contains("earlier")), "the stale reply arrives");
    assertEquals(List.of(), dropped, "no reply is matched with the wrong request");
    assertEquals(List.of("later " + Refusal.NONE), answered);
  }

  @Test
  void aForgottenMemberTakesNoAcknowledgedAdditionWithIt() {
    Trio trio = Trio.enrolled(HASTY);
    trio.apply(trio.n2, COUNTER, new Change.Add(100));
    trio.retireAllWriters();
    trio.pullFromAll();
    ObjectId other = new ObjectId("other", Kind.COUNTER);
    assertEquals(Refusal.NONE, trio.update(trio.n3, other, ALL, new Change.Add(100)));
    trio.isolate(trio.n3);
    // One replaces a retired share with a fold, and the other replaces this writer's own share.
    trio.apply(trio.n3, COUNTER, new Change.Add(1));
    trio.apply(trio.n3, other, new Change.Add(1));
    trio.n3.kill();
    trio.await("n3 is forgotten", () -> trio.ask(trio.n1, new Questions.Forget("n3")).ok());
    trio.retireAllWriters();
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
    trio.retireAllWriters();
    trio.pullFromAll();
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
    trio.addWriters();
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
    trio.retireAllWriters();

    assertEquals(3, trio.status(trio.n1).replicas());
    assertEquals(List.of("1"), trio.values(trio.n3, "first"));
  }

  @Test
  void aMemberThatHasDepartedKeepsWhatItWroteWhileCutOff() {
    Trio trio = withN3Departed();
    trio.isolate(trio.n3);
    trio.start(trio.n3);
    trio.put(trio.n3, "first", "offline");
    trio.addWriters();
    trio.cluster.runFor(Duration.ofSeconds(15));
    trio.heal();
    trio.await("n3 enrols again", () -> trio.status(trio.n1).roster().size() == 3);
    assertFalse(trio.cluster.lately().toString().contains("forgotten-while-away"));
    trio.retireAllWriters();
    assertEquals(List.of("offline"), trio.values(trio.n1, "first"));
  }

  @Test
  void aMemberThatLeftLongAgoIsForgottenOnceWritersPileUp() {
    Trio trio = withN3Departed();
    long lineage = Forged.writerOfN1(trio).lineage();
    Forged.sendFromN2(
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

  /// Under constant churn, there is always a recent departure.
  @Test
  void aRecentDepartureDoesNotLetWritersReachTheirLimit() {
    Trio trio = withN3Departed();
    long lineage = Forged.writerOfN1(trio).lineage();
    Forged.sendFromN2(
        trio,
        IntStream.range(0, 1_024 + 10)
            .mapToObj(i -> SentDelta.of(new SavedDot(lineage, 1, i, 1)))
            .toList());
    assertTrue(trio.status(trio.n1).writers() > 1_024);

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
}
