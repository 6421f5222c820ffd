package dev.dcore.kernel.internal.store;

import static dev.dcore.kernel.store.KvModel.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.mvcc.KvRetention;
import dev.dcore.kernel.internal.store.watch.WatchLimits;
import dev.dcore.kernel.persistence.state.ChangePage;
import dev.dcore.kernel.persistence.state.Forgotten;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.HistoryUsage;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StoreLimits;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests how much history a store retains. The test plays the role of the leader.
class HistoryRetentionTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long MINUTE = 60 * SECOND;
  private static final int POSITIONS_MIN = 100;
  private static final long SHARE_MIN = 64 << 10;
  private static final long CAPACITY = 4 << 20;
  private static final KeyRange KEYS = KvLayout.data(KeyRange.ALL);

  private ReplicatedState state;
  private long capacity = CAPACITY;
  private boolean allKnown = true;
  private long now;

  @Test
  void changesAreKeptForFiveMinutes() throws Exception {
    begin(HistoryLimits.DEFAULT);
    for (int second = 0; second < 900; second++) {
      now += SECOND;
      put("k", 10);
    }
    assertTrue(kept() >= 300 && kept() <= 322, kept() + " seconds");
    assertNotNull(state.reader().entry(KvLayout.data(bytes("k")), horizon()));
    assertThrows(Forgotten.class, () -> state.reader().changesAfter(KEYS, horizon() - 1, 1, 1));
  }

  @Test
  void aQuietStoreKeepsItsLastPositionsHoweverOld() throws Exception {
    begin(HistoryLimits.DEFAULT);
    for (int i = 0; i < 300; i++) {
      now += 10 * MINUTE;
      put("k", 10);
    }
    assertEquals(POSITIONS_MIN, kept());
  }

  @Test
  void aBusyStoreKeepsAQuarterOfItsCapacity() throws Exception {
    begin(HistoryLimits.DEFAULT);
    churn(3_000);
    assertHistoryIsAbout(CAPACITY / 4);
  }

  @Test
  void anIdleLeaderFreesTheHistoryAndThenWritesNothing() throws Exception {
    begin(HistoryLimits.DEFAULT);
    churn(3_000);
    assertEquals(0, idle(4 * MINUTE));
    assertTrue(idle(6 * MINUTE) > 0);
    assertTrue(historyBytes() <= SHARE_MIN, historyBytes() + " bytes");
    assertEquals(0, idle(60 * MINUTE));
  }

  @Test
  void aFewLargeValuesDoNotOutliveTheirTime() throws Exception {
    begin(HistoryLimits.DEFAULT);
    for (int i = 0; i < 20; i++) {
      put("k", 20_000);
    }
    assertEquals(1, horizon(), "all since the version was allowed");
    assertTrue(idle(6 * MINUTE) > 0);
    assertTrue(historyBytes() <= SHARE_MIN, historyBytes() + " bytes");
  }

  @Test
  void aSmallerReplicaShrinksTheHistory() throws Exception {
    begin(HistoryLimits.DEFAULT);
    churn(3_000);
    capacity = CAPACITY / 8;
    assertTrue(idle(SECOND) > 0);
    assertHistoryIsAbout(CAPACITY / 32);
  }

  @Test
  void theLimitDoesNotRiseWhileTheCapacityOfAReplicaIsUnknown() throws Exception {
    begin(HistoryLimits.DEFAULT);
    allKnown = false;
    churn(1_000);
    assertHistoryIsAbout(SHARE_MIN);
  }

  @Test
  void aHistoryBeyondItsShareGivesWayToKeys() throws Exception {
    begin(new HistoryLimits(5 * MINUTE, 3 << 20));
    churn(4_000);
    assertHistoryIsAbout(3 << 20);

    for (int i = 0; state.reader().heldBytes() < CAPACITY - 20_000; i++) {
      put("key" + i, 10_000);
    }
    assertTrue(
        state.reader().heldBytes() + historyBytes() <= CAPACITY + CAPACITY / 4 + 11_000,
        "the last write counts from the next one on");
  }

  @Test
  void compactionFreesTheHistory() throws Exception {
    begin(HistoryLimits.DEFAULT);
    churn(3_000);
    long revision = state.position() - 5;
    submit(new KvMutation.Compact(revision));
    assertEquals(revision, horizon());
    assertTrue(idle(SECOND) > 0);
    assertTrue(historyBytes() < 10_000, historyBytes() + " bytes");
  }

  @Test
  void clientsCannotSetTheLimits() throws Exception {
    begin(HistoryLimits.DEFAULT);
    Operation set = Operation.Execute.once(KvRetention.INITIAL.encode());
    assertFalse(state.codedRefusal(set, 0, abilities()).sentence().isEmpty());
  }

  @Test
  void historyFromBeforeAnUpgradeContinuesInTheJournal() throws Exception {
    open(HistoryLimits.DEFAULT);
    apply(new Operation.AllowVersion(2));
    churn(500);
    assertEquals(POSITIONS_MIN, kept(), "as with the replicas of earlier releases");
    assertEquals(0, historyBytes());

    long before = state.position() - 10;
    apply(new Operation.AllowVersion(StoreVersion.JOURNAL));
    churn(10);
    List<ChangePage.Changed> changes =
        state.reader().changesAfter(KEYS, before, 99, 1 << 20).changes();
    assertEquals(20, changes.size());
    for (int i = 1; i < changes.size(); i++) {
      assertEquals(changes.get(i - 1).entry().position(), changes.get(i).previous().position());
      assertArrayEquals(changes.get(i - 1).entry().value(), changes.get(i).previous().value());
    }

    churn(500);
    assertEquals(before + 11, horizon(), "all that came after the upgrade");
  }

  private void begin(HistoryLimits limits) throws Exception {
    open(limits);
    apply(new Operation.AllowVersion(StoreVersion.JOURNAL));
  }

  private void open(HistoryLimits limits) {
    state =
        new ReplicatedState(
            StateStore.late(new MemoryBytes(), ReplicatedState.BRIEF_FROM),
            new KvMachine(
                StoreLimits.DEFAULT.withStateBytes(CAPACITY), WatchLimits.DEFAULT, limits),
            new ReplicatedState.Config(
                SessionLimits.DEFAULT, POSITIONS_MIN, SHARE_MIN / 2, 1 << 20));
  }

  private void churn(int writes) throws Exception {
    for (int i = 0; i < writes; i++) {
      put("k", state.version() < StoreVersion.JOURNAL ? 100 : 1_000);
    }
  }

  private void put(String key, int valueBytes) throws Exception {
    submit(new KvOp.Put(bytes(key), new byte[valueBytes]));
  }

  private void submit(KvMutation mutation) throws Exception {
    Operation operation = Operation.Execute.once(KvMessages.MUTATIONS.encode(mutation));
    assertEquals("", state.codedRefusal(operation, 0, abilities()).sentence());
    apply(operation);
    int _ = lead(0);
  }

  /// Lets the store sit idle for `nanos` and returns how many entries the leader wrote.
  private int idle(long nanos) throws Exception {
    now = state.nowNanos() + nanos;
    return lead(nanos);
  }

  private int lead(long idleNanos) throws Exception {
    int entries = 0;
    for (Operation due = due(idleNanos); due != null; due = due(0)) {
      apply(due);
      assertTrue(++entries < 100, "the cleanup ends");
    }
    return entries;
  }

  private Operation due(long idleNanos) {
    return state.historyDue(abilities(), allKnown ? StoreVersion.JOURNAL : 0, idleNanos);
  }

  private Abilities abilities() {
    return new Abilities(StoreVersion.JOURNAL, capacity, List.of());
  }

  private void apply(Operation operation) throws Exception {
    Applied applied =
        state.apply(state.position() + 1, new ReplicatedEntry(now, operation).encode());
    if (operation instanceof Operation.Execute) {
      assertInstanceOf(Applied.Executed.class, applied);
    }
  }

  private void assertHistoryIsAbout(long limit) {
    assertTrue(historyBytes() <= limit && historyBytes() > limit * 0.9, historyBytes() + " bytes");
  }

  private long historyBytes() {
    return HistoryUsage.of(state.latest()).bytes();
  }

  private long horizon() {
    return state.reader().horizon();
  }

  private long kept() {
    return state.position() - horizon();
  }
}
