package dev.dcore.kernel.internal.store;

import static dev.dcore.kernel.store.KvModel.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.mvcc.KeySpace;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.Forgotten;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateBatch;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import dev.dcore.kernel.transport.MessageTable;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// Tests which commands are refused before they reach the log, and which fail when applied.
class KvMachineTest {
  private static final StoreLimits SMALL = new StoreLimits(4, 10, 1_000, 2, 1_000);

  private final ReplicatedState state = store(StoreLimits.DEFAULT, 1L << 40);
  private long position;

  @Test
  void limitsSayWhatIsTooLarge() {
    assertEquals("", refusal(put("key", "0123456789")));
    assertTrue(refusal(put("a key", "")).contains("5 bytes; the limit is 4"));
    assertTrue(refusal(put("k", "01234567890")).contains("11 bytes; the limit is 10"));
    assertTrue(refusal(new KvOp.Delete(KeyRange.ofPrefix(bytes("a key")))).contains("5 bytes"));
    assertEquals("", refusal(KvOp.Delete.of(bytes("keys"))));
    List<KvOp> steps = List.of(put("k", "v"), put("l", "v"), new KvOp.Get(bytes("k")));
    assertTrue(
        refusal(new KvMutation.Txn(List.of(), steps, List.of()))
            .contains("3 steps; the limit is 2"));
    List<KvOp> long1 = List.of(new KvOp.Get(bytes("a key")));
    assertTrue(refusal(new KvMutation.Txn(List.of(), List.of(), long1)).contains("5 bytes"));
    assertTrue(refusal(new KvMutation.GrantLease(1, 5)).contains("100 ms"));
    assertRefused(ErrorCode.INVALID_ARGUMENT, new KvMutation.ExpireLease(1, 5));
    assertEquals("", refusal(new KvMutation.GrantLease(1, 1_000_000_000L)));
    byte[] long11 = bytes("01234567890");
    KvMutation tooLarge = new KvMutation.PutForTime(bytes("k"), long11, 1_000_000_000L);
    assertTrue(refusal(tooLarge).contains("11 bytes; the limit is 10"));
    assertEquals("", refusal(new KvMutation.PutForTime(bytes("k"), bytes("v"), 5)));
    assertEquals("", refusal(new KvMutation.PutForTime(bytes("k"), bytes("v"), Long.MAX_VALUE)));
    assertTrue(
        new KvMachine(SMALL).refusal(new byte[] {77}, state.reader()).contains("cannot be read"));
  }

  @Test
  void eachTypeOfCommandHasItsVersion() {
    KvMachine machine = new KvMachine(SMALL);
    List<Integer> versions = new ArrayList<>();
    for (int type = 0; type < MessageTable.CODES; type++) {
      if (KvMessages.MUTATIONS.table().knows(type) || KvMessages.ADDITIONS.table().knows(type)) {
        versions.add(machine.versionOf(new byte[] {(byte) type}));
      }
    }
    assertEquals(
        List.of(1, 1, 1, 1, 1, 1, 1, 1, 2, 2, 3),
        versions,
        "a new type needs a new version, or it stops the voters that are not upgraded yet");
  }

  @Test
  void anAdditionChangesOnlyANumberWhoseSumFits() throws Exception {
    assertEquals(OptionalLong.of(-3), add("n", -3));
    assertEquals(OptionalLong.of(4), add("n", 7));
    assertEquals(OptionalLong.empty(), add("n", Long.MAX_VALUE));
    assertEquals(OptionalLong.of(4), add("n", 0));
    apply(put("n", "four"));
    assertEquals(OptionalLong.empty(), add("n", 1));
  }

  @Test
  void anAdditionIsValidatedLikeAPutAndNeedsUpgradedReplicas() {
    byte[] command = KvMessages.ADDITIONS.encode(new KvAddition(bytes("a key"), 1));
    Refusal tooLong = new KvMachine(SMALL).codedRefusal(command, state.reader());
    assertTrue(tooLong.sentence().contains("5 bytes; the limit is 4"), tooLong.sentence());
    assertEquals(ErrorCode.LIMIT_EXCEEDED, tooLong.code());

    Abilities all = new Abilities(2, Long.MAX_VALUE, List.of());
    assertEquals(
        ErrorCode.UNSUPPORTED, state.codedRefusal(Operation.Execute.once(command), 0, all).code());
    assertEquals(
        ErrorCode.UNSUPPORTED,
        new KvMachine(SMALL).codedRefusal(new byte[] {77}, state.reader()).code());
  }

  @Test
  void aSwapOnlyReadsUntilAllReplicasKnowIt() throws Exception {
    KvMutation swap = KvSwap.of(bytes("k"), bytes("old"), bytes("new"), KvSwap.KEPT_LEASE);
    apply(put("k", "old"));
    for (int version : List.of(StoreVersion.SWAP - 1, StoreVersion.SWAP)) {
      var _ =
          state.apply(
              ++position, new ReplicatedEntry(0, new Operation.AllowVersion(version)).encode());
      assertEquals(version == StoreVersion.SWAP, ((KvAnswer.Decided) apply(swap)).succeeded());
    }
  }

  private OptionalLong add(String key, long amount) throws Exception {
    return KvAddition.sum(apply(KvMessages.ADDITIONS.encode(new KvAddition(bytes(key), amount))));
  }

  @Test
  void aFullStoreAcceptsWritesThatDoNotGrowIt() throws Exception {
    for (int i = 0; i < 8; i++) {
      apply(put("k" + i, "value"));
    }
    assertRefused(ErrorCode.STORE_FULL, put("k", "v"));
    assertRefused(ErrorCode.STORE_FULL, put("k1", "values"));
    assertRefused(ErrorCode.STORE_FULL, txn(put("k", "v")));
    assertRefused(ErrorCode.STORE_FULL, txn(put("k1", ""), put("k1", "values")));

    assertEquals("", refusal(put("k1", "other")));
    byte[] key = bytes("k1");
    assertEquals("", refusal(KvMutation.Txn.compareAndSet(key, bytes("value"), bytes("v"))));
    assertEquals("", refusal(txn(KvOp.Delete.of(key), put("k", "v"))));
    assertEquals("", refusal(KvOp.Delete.of(key)));
    assertEquals("", refusal(new KvMutation.RevokeLease(1)));
  }

  /// Locks rely on a key being absent or having an expected version. An overflow must not make
  /// either condition true a second time.
  @Test
  void versionsSaturateInsteadOfOverflowing() throws Exception {
    MemoryBytes bytes = new MemoryBytes();
    StateStore store = new StateStore(bytes);
    byte[] key = bytes("key");
    StateStore.Applied _ = store.apply(put(1, key));
    byte[] at = Bytes.prefixed((byte) 1, key);
    byte[] record = Invariant.present(bytes.get(at), "it was put").clone();
    Bytes.putInt(record, 16, Integer.MAX_VALUE - 1);
    ByteWrites often = new ByteWrites();
    often.put(at, record);
    bytes.write(often);
    for (int position = 2; position <= 4; position++) {
      StateStore.Applied _ = store.apply(put(position, key));
      assertEquals(
          Integer.MAX_VALUE, Invariant.present(store.latest().get(key), "it is there").version());
    }

    KvItem item = new KvItem(key, key, 1, 4, Integer.MAX_VALUE, 0);
    KvCompare.Target version = KvCompare.Target.VERSION;
    KvCompare.Relation equal = KvCompare.Relation.EQUAL;
    assertFalse(new KvCompare(key, version, equal, Integer.MAX_VALUE, key).holds(item));
    assertFalse(KvCompare.absent(key).holds(item));
    assertTrue(KvCompare.exists(key).holds(item));
  }

  private static StateBatch put(long position, byte[] key) {
    Change put = new Change.Put(key, key, StateStore.NEVER);
    return StateBatch.withoutHistory(position, 0, List.of(put));
  }

  @Test
  void aKeysOwnLeaseIsRevokedWhenTheKeyIsDetached() throws Exception {
    KvMutation.PutForTime put =
        new KvMutation.PutForTime(bytes("key"), bytes("value"), 1_000_000_000L);
    apply(put);
    apply(put);
    assertEquals(2, leases(), "as it was before all voters knew better");

    Applied _ =
        state.apply(++position, new ReplicatedEntry(0, new Operation.AllowVersion(2)).encode());
    for (int i = 0; i < 5; i++) {
      apply(put);
    }
    assertEquals(3, leases());
    apply(put("key", "for ever"));
    apply(put);
    apply(KvOp.Delete.of(bytes("key")));
    assertEquals(2, leases());

    apply(put);
    apply(new KvOp.Put(bytes("key"), bytes("renewed"), position));
    apply(KvOp.Delete.of(bytes("key")));
    assertEquals(2, leases(), "also after a value that kept the lease");

    KvAnswer.Granted granted =
        assertInstanceOf(
            KvAnswer.Granted.class, apply(new KvMutation.GrantLease(0, 1_000_000_000L)));
    apply(new KvOp.Put(bytes("key"), bytes("value"), granted.lease()));
    apply(put("key", "for ever"));
    assertEquals(3, leases(), "one that was granted for itself lasts");
  }

  private int leases() {
    return KvMachine.leases(state.reader(), 0, 100).size();
  }

  /// A full store still grants some leases, because attaching keys to a lease makes them expire.
  @Test
  void aFullStoreGrantsALimitedNumberOfLeases() throws Exception {
    StoreLimits limits = new StoreLimits(4, 10, 1_000, 2, 100_000);
    KvMutation.GrantLease grant = new KvMutation.GrantLease(0, 1_000_000_000L);
    int keys = 0;
    while (refusal(limits, put("k", "v")).isEmpty()) {
      apply(put("k" + keys++, "v"));
    }
    int leases = 0;
    while (refusal(limits, grant).isEmpty()) {
      apply(grant);
      leases++;
    }
    assertTrue(leases > 20 && leases < 100, leases + " leases");
  }

  @Test
  void deletionsPerCommandAreLimited() throws Exception {
    fill(KvState.KEYS_MAX + 1, 0);
    KvOp.Delete all = new KvOp.Delete(KeyRange.ALL);
    assertFailed(KvFailure.TOO_MANY_KEYS, KvState.KEYS_MAX, apply(all));
    KvOp.Delete some = new KvOp.Delete(KeyRange.ofPrefix(bytes("k1")));
    KvAnswer.Deleted deleted = assertInstanceOf(KvAnswer.Deleted.class, apply(some));
    assertTrue(deleted.keys() > 1_000);
    assertEquals(
        new KvAnswer.Deleted(position + 1, KvState.KEYS_MAX + 1 - deleted.keys()), apply(all));
  }

  @Test
  void keysPerLeaseAreLimitedAndAllAreDeletedWithIt() throws Exception {
    apply(new KvMutation.GrantLease(7, 1));
    fill(KvState.KEYS_MAX, 7);
    KvOp.Put more = new KvOp.Put(bytes("more"), bytes("v"), 7);
    assertFailed(KvFailure.LEASE_FULL, KvState.KEYS_MAX, apply(more));
    assertEquals(
        new KvAnswer.Revoked(position + 1, KvState.KEYS_MAX), apply(new KvMutation.RevokeLease(7)));
    assertEquals(0, state.latest().keys());
  }

  @Test
  void theSizeOfAnAnswerIsLimited() throws Exception {
    String large = "v".repeat(KvState.ANSWER_BYTES_MAX / 2 - 100);
    apply(put("a", large));
    apply(put("b", large));
    apply(put("c", large));
    KvOp.Get get = new KvOp.Get(bytes("a"));
    KvOp.Put write = put("d", "v");
    KvAnswer answer =
        apply(new KvMutation.Txn(List.of(), List.of(write, get, get, get), List.of()));
    assertFailed(KvFailure.ANSWER_TOO_LARGE, KvState.ANSWER_BYTES_MAX, answer);

    KvAnswer.Found page = scan(KeyRange.ALL);
    assertEquals(2, page.items().size());
    assertTrue(page.more());
    KvAnswer.Found rest = scan(KeyRange.ALL.after(page.items().getLast().key()));
    assertEquals(1, rest.items().size(), "and d was taken back");
  }

  @Test
  void keysPerScanAreLimited() throws Exception {
    fill(KvState.SCAN_KEYS_MAX + 1, 0);
    KvAnswer.Found page = scan(KeyRange.ALL);
    assertEquals(KvState.SCAN_KEYS_MAX, page.items().size());
    assertTrue(page.more());
  }

  /// With large values, the byte limit advances the horizon before the position limit does.
  @Test
  void historyIsBoundedInBytesToo() throws Exception {
    ReplicatedState bounded = store(StoreLimits.DEFAULT, 100_000);
    for (long at = 1; at <= 500; at++) {
      byte[] command = KvMessages.MUTATIONS.encode(put("k", "v".repeat(1_000)));
      Applied _ =
          bounded.apply(at, new ReplicatedEntry(0, Operation.Execute.once(command)).encode());
    }
    long kept = bounded.position() - bounded.reader().horizon();
    assertTrue(kept >= 80 && kept <= 130, kept + " versions of a kilobyte");
  }

  /// The store retains at least the configured number of positions, and at most 1% more.
  @Test
  void versionsAreForgottenInSteps() throws Exception {
    int retained = 10_000;
    byte[] key = KvLayout.data(bytes("k"));
    for (int i = 0; i < retained + 1_000; i++) {
      KvAnswer _ = apply(put("k", "v" + i));
      long horizon = state.reader().horizon();
      long least = Math.max(0, position - retained);
      assertTrue(horizon <= least && horizon >= least - retained / 100, horizon + " of " + least);
    }
    long horizon = state.reader().horizon();
    assertEquals(horizon, Invariant.present(state.reader().entry(key, horizon), "k").position());
    assertThrows(Forgotten.class, () -> state.reader().entry(key, horizon - 1));
    long versions = state.latest().versions(KeySpace.MACHINE.in(key), retained * 2).size();
    assertEquals(position - horizon + 1, versions, "those before are gone");
  }

  @Test
  void malformedCommandsAndQueriesAreRejectedAsUnknown() {
    byte[] command = {77};
    byte[] entry = new ReplicatedEntry(0, Operation.Execute.once(command)).encode();
    assertThrows(UnknownCommand.class, () -> state.apply(1, entry));
    assertThrows(UnknownQuery.class, () -> state.query(command));
    assertEquals(0, state.position());
  }

  private static ReplicatedState store(StoreLimits limits, long retainedBytes) {
    return new ReplicatedState(
        new StateStore(new MemoryBytes()),
        new KvMachine(limits),
        new ReplicatedState.Config(SessionLimits.DEFAULT, 10_000, retainedBytes, 8 << 20));
  }

  private void fill(int keys, long lease) throws Exception {
    List<KvOp> puts = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      puts.add(new KvOp.Put(bytes("k" + i), bytes("v"), lease));
    }
    apply(new KvMutation.Txn(List.of(), puts, List.of()));
  }

  private KvAnswer.Found scan(KeyRange range) {
    KvQuery scan = new KvQuery.Scan(range, 5_000, false, 0);
    return assertInstanceOf(KvAnswer.Found.class, KvMachine.query(scan, state.reader()));
  }

  private KvAnswer apply(KvMutation mutation) throws Exception {
    return apply(KvMessages.MUTATIONS.encode(mutation));
  }

  private KvAnswer apply(byte[] command) throws Exception {
    byte[] entry = new ReplicatedEntry(0, Operation.Execute.once(command)).encode();
    Applied.Executed executed =
        assertInstanceOf(Applied.Executed.class, state.apply(++position, entry));
    return KvMessages.ANSWERS.decode(executed.result());
  }

  private void assertFailed(KvFailure failure, long detail, KvAnswer answer) {
    assertEquals(new KvAnswer.Failed(position, failure, detail), answer);
  }

  private String refusal(KvMutation mutation) {
    return refusal(SMALL, mutation).sentence();
  }

  private void assertRefused(ErrorCode code, KvMutation mutation) {
    assertEquals(code, refusal(SMALL, mutation).code());
  }

  private Refusal refusal(StoreLimits limits, KvMutation mutation) {
    return new KvMachine(limits)
        .codedRefusal(KvMessages.MUTATIONS.encode(mutation), state.reader());
  }

  private static KvMutation.Txn txn(KvOp... steps) {
    return new KvMutation.Txn(List.of(), List.of(steps), List.of());
  }

  private static KvOp.Put put(String key, String value) {
    return new KvOp.Put(bytes(key), bytes(value));
  }
}
