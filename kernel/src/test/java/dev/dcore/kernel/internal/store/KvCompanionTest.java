package dev.dcore.kernel.internal.store;

import static dev.dcore.kernel.store.KvModel.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.watch.WatchLimits;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.WatchNotice;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KvCompanionTest {
  private static final long SECOND = 1_000_000_000L;

  private final ReplicatedState state =
      new ReplicatedState(
          new StateStore(new MemoryBytes()),
          new KvMachine(StoreLimits.DEFAULT),
          ReplicatedState.Config.DEFAULT);
  private final KvCompanion leases = new KvCompanion(WatchLimits.DEFAULT);
  private long now = 500 * SECOND;
  private long position;

  @Test
  void anUnrenewedLeaseExpiresWithItsKeys() throws Exception {
    leases.lead(now, state.reader());
    apply(new KvMutation.GrantLease(7, 10 * SECOND));
    apply(new KvOp.Put(bytes("k"), bytes("v"), 7));
    now += 10 * SECOND - 1;
    assertEquals(List.of(), due(now));
    assertEquals(1, leases.deadlineNanos() - now);
    now += 1;
    List<KvMutation> due = due(now);
    assertEquals(List.of(new KvMutation.ExpireLease(7, 1)), due);

    apply(due.getFirst());
    assertNull(KvState.item(state.reader(), bytes("k")));
    assertEquals(Companion.NEVER, leases.deadlineNanos());
  }

  @Test
  void theKeysOfTheLargestLeaseExpireAtOneRevision() throws Exception {
    leases.lead(now, state.reader());
    apply(new KvMutation.GrantLease(7, 10 * SECOND));
    for (int i = 0; i < KvState.KEYS_MAX; i++) {
      apply(new KvOp.Put(bytes("k" + i), bytes("v"), 7));
    }
    now += 10 * SECOND;
    leases.watch(1, WatchMessages.WATCHES.encode(new KvWatch(KeyRange.ALL, 0)), state.reader());

    apply(due(now).getFirst());

    WatchNotice notice = WatchMessages.NOTICES.decode(leases.take(1).getFirst());
    assertEquals(KvState.KEYS_MAX, ((WatchNotice.Events) notice).events().size());
    assertEquals(List.of(), state.reader().list(KvLayout.data(KeyRange.ALL), 1, Order.ASCENDING));
    assertEquals(Companion.NEVER, leases.deadlineNanos());
  }

  @Test
  void aRenewalGrantsTheFullTtl() throws Exception {
    leases.lead(now, state.reader());
    apply(new KvMutation.GrantLease(7, 10 * SECOND));
    now += 9 * SECOND;
    assertEquals(10 * SECOND, leases.keepAlive(now, 7));
    now += 9 * SECOND;
    assertEquals(List.of(), due(now));
    assertEquals(0, leases.keepAlive(now, 8));
  }

  /// The holder must not be led to rely on a lease whose expiry is about to be committed.
  @Test
  void anExpiringLeaseCannotBeRenewed() throws Exception {
    leases.lead(now, state.reader());
    apply(new KvMutation.GrantLease(7, SECOND));
    now += SECOND;
    assertEquals(0, leases.keepAlive(now, 7));
    assertEquals(1, due(now).size());
    assertEquals(0, leases.keepAlive(now, 7));
    // The expiry is proposed again later, in case the first proposal was lost.
    assertEquals(List.of(), due(now));
    assertEquals(1, due(now + KvCompanion.EXPIRY_RETRY_NANOS).size());
  }

  @Test
  void aNewLeaderGivesEachLeaseItsFullTime() throws Exception {
    apply(new KvMutation.GrantLease(7, 10 * SECOND));
    apply(new KvMutation.GrantLease(8, 20 * SECOND));
    assertEquals(Companion.NEVER, leases.deadlineNanos());
    leases.lead(now, state.reader());
    assertEquals(now + 10 * SECOND, leases.deadlineNanos());
    assertEquals(List.of(new KvMutation.ExpireLease(7, 1)), due(now + 20 * SECOND - 1));
    assertEquals(List.of(new KvMutation.ExpireLease(8, 2)), due(now + 20 * SECOND));
    leases.lead(now, state.reader());
    leases.follow();
    assertEquals(0, leases.keepAlive(now, 7));
    assertEquals(List.of(), due(Long.MAX_VALUE));
  }

  /// The old lease's expiry was proposed before the id was reused.
  @Test
  void anExpiryDoesNotAffectANewLeaseWithTheSameId() throws Exception {
    leases.lead(now, state.reader());
    apply(new KvMutation.GrantLease(7, SECOND));
    now += SECOND;
    KvMutation end = due(now).getFirst();
    apply(new KvMutation.RevokeLease(7));
    apply(new KvMutation.GrantLease(7, SECOND));
    apply(new KvOp.Put(bytes("k"), bytes("v"), 7));
    apply(end);
    assertNotNull(KvState.item(state.reader(), bytes("k")));
    assertEquals(SECOND, leases.keepAlive(now, 7));
  }

  @Test
  void aKeyThatIsAttachedDoesNotProlongItsLease() throws Exception {
    leases.lead(now, state.reader());
    apply(new KvMutation.GrantLease(7, 10 * SECOND));
    now += 6 * SECOND;
    apply(new KvOp.Put(bytes("k"), bytes("v"), 7));
    assertEquals(4 * SECOND, leases.deadlineNanos() - now);
  }

  /// The holder may have released a lock after the backup. Renewing the lease would keep the
  /// restored lock held forever.
  @Test
  void aLeaseFromBeforeARestoreLastsOneTtlAndCannotBeRenewed() throws Exception {
    apply(new KvMutation.GrantLease(7, 10 * SECOND));
    state.beginEra(++position, new TreeMap<>());
    leases.restored(state.reader());
    leases.lead(now, state.reader());
    apply(new KvMutation.GrantLease(8, 20 * SECOND));

    assertEquals(0, leases.keepAlive(now, 7));
    assertEquals(20 * SECOND, leases.keepAlive(now, 8));
    assertEquals(List.of(), due(now + 10 * SECOND - 1));
    assertEquals(List.of(new KvMutation.ExpireLease(7, 1)), due(now + 10 * SECOND));
  }

  /// The events that the watcher saw after the backup are invalid, however small the position jump.
  @Test
  void aWatcherFromBeforeARestoreMustResync() throws Exception {
    apply(new KvOp.Put(bytes("k"), bytes("v")));
    state.beginEra(10, new TreeMap<>());
    leases.restored(state.reader());

    byte[] resumed = WatchMessages.WATCHES.encode(new KvWatch(KeyRange.ALL, 5));
    assertEquals("", leases.watch(1, resumed, state.reader()));

    assertEquals(
        new WatchNotice.Resync(10), WatchMessages.NOTICES.decode(leases.take(1).getFirst()));
  }

  private List<KvMutation> due(long nanos) throws Exception {
    List<KvMutation> due = new ArrayList<>();
    for (byte[] command : leases.due(nanos, 9)) {
      due.add(KvMessages.MUTATIONS.decode(command));
    }
    return due;
  }

  private void apply(KvMutation mutation) throws Exception {
    byte[] command = KvMessages.MUTATIONS.encode(mutation);
    byte[] entry = new ReplicatedEntry(0, Operation.Execute.once(command)).encode();
    leases.applied(now, assertInstanceOf(Applied.Executed.class, state.apply(++position, entry)));
  }
}
