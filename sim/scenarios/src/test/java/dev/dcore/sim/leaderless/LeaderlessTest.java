package dev.dcore.sim.leaderless;

import static dev.dcore.kernel.crdt.Consistency.ALL;
import static dev.dcore.kernel.crdt.Consistency.MAJORITY;
import static dev.dcore.kernel.crdt.Consistency.ONE;
import static dev.dcore.sim.leaderless.Trio.COUNTER;
import static dev.dcore.sim.leaderless.Trio.MAP;
import static dev.dcore.sim.leaderless.Trio.delete;
import static dev.dcore.sim.leaderless.Trio.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Entry;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Listed;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Page;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import dev.dcore.sim.runtime.SimProcess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// How updates spread, are repaired and are read. The scenario `crdt` combines such stories.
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
  void repairCostGrowsFarMoreSlowlyThanTheData() {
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
    assertEquals(List.of("new"), Trio.values(trio.read(trio.n2, MAP, "k", MAJORITY).get()));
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
}
