package dev.dcore.kernel.internal.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.store.StoreTransaction.TimeToLive;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StoreLimits;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests extended transactions and the expiry of their keys, on a leader whose clock shows the
/// logical time.
class KeyExpiryTest {
  private static final long SECOND = 1_000_000_000;
  private static final byte[] EXPIRE = {KvMessages.EXPIRE_KEYS};

  private final StateMachine machine =
      GroupConfig.everyStore(new KvMachine(StoreLimits.DEFAULT), new TreeMap<>());
  private final ReplicatedState state =
      new ReplicatedState(
          new StateStore(new MemoryBytes()), machine, ReplicatedState.Config.DEFAULT);
  private final Companion leader = machine.companion();
  private long now;

  @BeforeEach
  void lead() throws Exception {
    var _ = apply(new Operation.AllowVersion(7));
    leader.lead(now, state.reader());
  }

  @Test
  void anExtendedTransactionIsRefusedUntilAllVotersKnowIt() throws Exception {
    byte[] command = puts(0, 1, 1, SECOND).encode();
    assertEquals(ErrorCode.UNSUPPORTED, refusal(command, Long.MAX_VALUE));
    assertFalse(state.allows(EXPIRE));

    var _ = apply(new Operation.AllowVersion(8));

    assertTrue(state.allows(command) && state.allows(EXPIRE));
    assertEquals(ErrorCode.UNSUPPORTED, refusal(EXPIRE, Long.MAX_VALUE), "not from a client");
  }

  @Test
  void theShortFormIgnoresTheExtendedFieldsAsOlderReplicasDo() throws Exception {
    byte[] command = puts(0, 1, 1, SECOND).encode();
    command[0] = KvMessages.TRANSACT;

    assertFalse(KvMessages.TRANSACTIONS.decode(command).isExtended());
  }

  @Test
  void aFullStoreCountsTheIndexRecord() throws Exception {
    var _ = apply(new Operation.AllowVersion(8));
    long room = state.reader().heldBytes() + 200;

    assertEquals(ErrorCode.STORE_FULL, refusal(puts(0, 1, 1, SECOND).encode(), room));
  }

  @Test
  void aBatchDeletesOnlyDueKeysAndAllTheirRecords() throws Exception {
    execute(puts(0, 3, 1, 10 * SECOND).encode());
    execute(puts(3, 2, 1, 20 * SECOND).encode());

    now = 10 * SECOND - 1;
    assertEquals(List.of(), leader.due(now, 64));
    execute(EXPIRE);
    assertEquals(5, keys());
    now++;
    execute(leader.due(now, 64).getFirst());
    assertEquals(2, keys());
    assertEquals(20 * SECOND, leader.deadlineNanos());
    now = 20 * SECOND;
    execute(leader.due(now, 64).getFirst());

    assertEquals(Companion.NEVER, leader.deadlineNanos());
    assertEquals(List.of(), state.reader().list(KeyRange.ALL, 1, Order.ASCENDING));
  }

  @Test
  void aBacklogOfKeysHasOneBatchInFlightAndALeaseOvertakesIt() throws Exception {
    for (int i = 0; i < 20; i++) {
      execute(puts(100 * i, 100, 1, SECOND).encode());
    }
    execute(KvMessages.MUTATIONS.encode(new KvMutation.GrantLease(77, 5 * SECOND)));
    now = 4 * SECOND;

    assertEquals(1, leader.due(now, 64).size());
    assertEquals(0, leader.due(now, 64).size());
    execute(EXPIRE);
    assertEquals(2_000 - KvMutation.PART_KEYS, keys());
    assertTrue(leader.deadlineNanos() <= now, "the next batch follows at once");
    now = 5 * SECOND;
    List<byte[]> due = leader.due(now, 64);

    assertEquals(2, due.size());
    assertTrue(KvMessages.MUTATIONS.decode(due.getFirst()) instanceof KvMutation.ExpireLease);
    assertArrayEquals(EXPIRE, due.getLast());
  }

  @Test
  void aLostBatchIsProposedAgain() throws Exception {
    execute(puts(0, 1, 1, SECOND).encode());

    assertEquals(1, leader.due(SECOND, 64).size());

    assertEquals(1, leader.due(SECOND + KvCompanion.EXPIRY_RETRY_NANOS, 64).size());
  }

  @Test
  void aBatchOfLargeValuesIsShort() throws Exception {
    execute(puts(0, 10, 400 << 10, SECOND).encode());
    now = SECOND;

    execute(EXPIRE);

    assertEquals(7, keys());
  }

  /// As after a restore, or a client's move to another store.
  @Test
  void aListingOfOtherValuesWithTheSameRevisionsConflicts() throws Exception {
    execute(puts(0, 1, 1, SECOND).encode());
    KvItem item =
        ((KvAnswer.Found) KvMachine.query(new KvQuery.Get(key(0), 0), state.reader()))
            .items()
            .getFirst();

    assertTrue(commits(item));
    assertFalse(commits(new KvItem(item.key(), new byte[] {9}, 0, item.revision(), 1, 0)));
  }

  private boolean commits(KvItem listed) throws Exception {
    var nothing = new KvMutation.Txn(List.of(), List.of(), List.of());
    var ranges = List.of(ListedRange.of(KeyRange.ALL, List.of(listed)));
    byte[] command = new StoreTransaction(nothing, List.of(), ranges, List.of()).encode();
    var executed = (Applied.Executed) apply(Operation.Execute.once(command));
    return ((KvAnswer.Decided) KvMessages.ANSWERS.decode(executed.result())).succeeded();
  }

  private static byte[] key(int number) {
    return Bytes.utf8("key/" + number);
  }

  private static StoreTransaction puts(int first, int count, int valueBytes, long ttlNanos) {
    List<KvOp> puts =
        IntStream.range(first, first + count)
            .<KvOp>mapToObj(i -> new KvOp.Put(key(i), new byte[valueBytes]))
            .toList();
    return new StoreTransaction(
        new KvMutation.Txn(List.of(), puts, List.of()),
        List.of(),
        List.of(),
        Collections.nCopies(count, new TimeToLive(ttlNanos)));
  }

  private long keys() {
    return KvMachine.keys(state.latest());
  }

  private ErrorCode refusal(byte[] command, long heldBytesMax) {
    Abilities abilities = new Abilities(8, heldBytesMax, List.of());
    return state.codedRefusal(Operation.Execute.once(command), 0, abilities).code();
  }

  private void execute(byte[] command) throws Exception {
    leader.applied(now, apply(Operation.Execute.once(command)));
  }

  private Applied apply(Operation operation) throws Exception {
    return state.apply(state.position() + 1, new ReplicatedEntry(now, operation).encode());
  }
}
