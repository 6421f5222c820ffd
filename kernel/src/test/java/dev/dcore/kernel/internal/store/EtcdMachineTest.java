package dev.dcore.kernel.internal.store;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Compact;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Compare;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Compare.Result;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Compare.Target;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.DeleteRange;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Filter;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.LeaseGrant;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.LeaseKeepAlive;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.LeaseRevoke;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.LeaseTimeToLive;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Op;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Put;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Range;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.SortOrder;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.SortTarget;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Txn;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.EtcdRules;
import dev.dcore.kernel.internal.store.etcd.KeyValue;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StoreLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Tests the key-value store's responses to etcd requests.
class EtcdMachineTest {
  private static final long SECOND = 1_000_000_000L;
  private static final byte[] NONE = {};
  private static final byte[] NUL = {0};
  private static final Range ALL = Range.of(NUL, NUL, 0, 0);

  private final EtcdReplica replica = new EtcdReplica();

  EtcdMachineTest() throws Exception {}

  // ---------------------------------------------------------------------------------------- ranges

  @Test
  void aLimitCutsTheKeysButNotTheCount() throws Exception {
    putAll("a=1", "b=2", "c=3");

    assertEquals("a=1 b=2 more of 3", shown(Range.of(NUL, NUL, 2, 0)));
    assertEquals("a=1 b=2 c=3 of 3", shown(Range.of(NUL, NUL, 3, 0)));
    assertEquals("b=2 of 1", shown(Range.of(utf8("b"), utf8("c"), 1, 0)));
    assertEquals(" of 0", shown(Range.of(utf8("c"), utf8("a"), 0, 0)));
  }

  @Test
  void aRangeCanReturnOnlyKeysOrOnlyTheCount() throws Exception {
    putAll("a=1", "b=2");

    assertEquals("a= b= of 2", shown(only(true, false)));
    assertEquals(" of 2", shown(only(false, true)));
  }

  @Test
  void keysAreSortedBeforeTheLimitWithTiesInKeyOrder() throws Exception {
    putAll("b=1", "c=3", "a=0", "a=2");

    assertEquals("c=3 b=1 more of 3", shown(sorted(SortOrder.DESCEND, SortTarget.KEY, 2)));
    assertEquals("b=1 c=3 more of 3", shown(sorted(SortOrder.ASCEND, SortTarget.CREATE, 2)));
    assertEquals("a=2 c=3 b=1 of 3", shown(sorted(SortOrder.DESCEND, SortTarget.MOD, 0)));
    assertEquals("a=2 b=1 c=3 of 3", shown(sorted(SortOrder.DESCEND, SortTarget.VERSION, 3)));
    assertEquals("b=1 a=2 c=3 of 3", shown(sorted(SortOrder.NONE, SortTarget.VALUE, 0)));
  }

  @Test
  void withoutAnOrderOnlyOneKeyBeyondTheLimitIsSorted() throws Exception {
    putAll("a=3", "b=2", "c=1");

    assertEquals("b=2 more of 3", shown(sorted(SortOrder.NONE, SortTarget.VALUE, 1)));
  }

  @Test
  void aFilterAppliesBeforeTheLimitAndNotToTheCount() throws Exception {
    long a = put("a=1");
    putAll("b=2", "c=3", "a=4");

    assertEquals("b=2 more of 3", shown(filtered(NUL, NUL, new Filter(0, 0, a + 1, 0))));
    assertEquals("a=4 of 3", shown(filtered(NUL, NUL, new Filter(a + 3, 0, 0, 0))));
    assertEquals(" of 1", shown(filtered(utf8("a"), NONE, new Filter(0, a, 0, 0))));
  }

  @Test
  void aPastRevisionIsReadableUntilItIsCompacted() throws Exception {
    long first = put("a=1");
    long second = put("b=2");
    replica.write(DeleteRange.of(utf8("a")));
    assertEquals("a=1 more of 2", shown(Range.of(NUL, NUL, 1, second)));
    assertFails(EtcdError.FUTURE_REVISION, replica.read(Range.of(NUL, NUL, 0, second + 2)));
    assertFails(EtcdError.FUTURE_REVISION, replica.write(new Compact(second + 2)));

    assertInstanceOf(EtcdResponse.Done.class, replica.write(new Compact(second)));

    assertEquals("a=1 of 1", shown(Range.of(utf8("a"), NONE, 0, second)));
    assertFails(EtcdError.COMPACTED, replica.read(Range.of(utf8("a"), NONE, 0, first)));
    assertFails(EtcdError.COMPACTED, replica.write(new Compact(second)));
  }

  @Test
  void aBriefReadFailsUnlessItsResponseIsSmall() throws Exception {
    put("a=1");
    replica.write(Put.of(utf8("b"), new byte[20_000], 0));

    assertInstanceOf(EtcdResponse.Range.class, briefly(Range.of(utf8("a"))));
    assertFails(EtcdError.RESPONSE_TOO_LARGE, briefly(Range.of(utf8("b"))));
    assertEquals(20_000, get("b").value().length);
  }

  @Test
  void aBriefCommandChangesNothingUnlessItsResponseIsSmall() throws Exception {
    replica.write(Put.of(utf8("a"), new byte[20_000], 0));
    Put swap = new Put(utf8("a"), NUL, 0, true, false, false);
    byte[] brief = EtcdMessages.brief(EtcdMessages.COMMANDS.encode(swap));
    assertTrue(replica.refusal(brief).isEmpty());

    assertFails(
        EtcdError.RESPONSE_TOO_LARGE, EtcdMessages.RESPONSES.decode(replica.execute(brief)));
    assertEquals(1, get("a").version());
    replica.write(swap);
    assertInstanceOf(EtcdResponse.Put.class, EtcdMessages.RESPONSES.decode(replica.execute(brief)));
  }

  private EtcdResponse briefly(Range range) throws Exception {
    byte[] query = EtcdMessages.brief(EtcdMessages.QUERIES.encode(range));
    return EtcdMessages.RESPONSES.decode(replica.state.query(query));
  }

  @Test
  void theLoopLeavesALargeReadToASnapshot() throws Exception {
    putMany(1_100, 0);
    Range firstPage = Range.of(NUL, NUL, 1, 0);

    assertFails(EtcdError.TOO_MANY_KEYS, replica.read(firstPage));
    assertEquals(1_100, ((EtcdResponse.Range) replica.readSnapshot(firstPage)).count());
  }

  // ---------------------------------------------------------------------------------------- writes

  @Test
  void aPutCanKeepTheValueOrTheLease() throws Exception {
    replica.write(new LeaseGrant(7, 60));
    put("a=1");

    replica.write(new Put(utf8("a"), NONE, 7, false, true, false));
    var put = (EtcdResponse.Put) replica.write(new Put(utf8("a"), utf8("2"), 0, true, false, true));

    assertEquals("a=1", shown(List.of(Objects.requireNonNull(put.prevKv()))));
    assertEquals(7, get("a").lease());
    assertEquals(3, get("a").version());
    assertFails(
        EtcdError.KEY_NOT_FOUND, replica.write(new Put(utf8("b"), NONE, 0, false, false, true)));
  }

  @Test
  void aDeletionReturnsWhatItDeleted() throws Exception {
    putAll("a=1", "b=2", "c=3");

    var deleted = (EtcdResponse.DeleteRange) replica.write(new DeleteRange(utf8("b"), NUL, true));

    assertEquals("b=2 c=3", shown(deleted.prevKvs()));
    assertEquals(2, deleted.deleted());
    assertEquals("a=1 of 1", shown(ALL));
  }

  @Test
  void aWriteWhoseResponseWouldNotFitAMessageChangesNothing() throws Exception {
    replica.write(Put.of(utf8("a"), new byte[1 << 20], 0));
    replica.write(Put.of(utf8("b"), new byte[1 << 20], 0));

    assertFails(EtcdError.RESPONSE_TOO_LARGE, replica.write(new DeleteRange(NUL, NUL, true)));
    assertEquals(" of 2", shown(only(false, true)));
  }

  /// A command keeps several copies of each deleted key in memory.
  @Test
  void noCommandDeletesLongKeysWithoutBound() throws Exception {
    replica.write(new LeaseGrant(7, 10));
    int attached = 0;
    for (int i = 0; i < 200; i++) {
      byte[] key = Arrays.copyOf(utf8("k" + i), EtcdRules.KEY_BYTES_MAX);
      if (replica.write(Put.of(key, NONE, 7)) instanceof EtcdResponse.Put) {
        attached++;
      } else {
        replica.write(Put.of(key, NONE, 0));
      }
    }

    assertEquals(192, attached);
    assertFails(EtcdError.TOO_MANY_KEYS, replica.write(new DeleteRange(NUL, NUL, false)));
    assertInstanceOf(KvAnswer.Failed.class, replica.write(new KvOp.Delete(KeyRange.ALL)));
    var some = (EtcdResponse.DeleteRange) replica.write(new DeleteRange(NUL, utf8("k2"), false));
    assertEquals(112, some.deleted());
  }

  @Test
  void aDeletionOfTooManyKeysChangesNothing() throws Exception {
    putMany(EtcdCommands.DELETED_MAX, 0);
    put("z=1");

    assertFails(EtcdError.TOO_MANY_KEYS, replica.write(new DeleteRange(NUL, NUL, false)));
    var deleted = (EtcdResponse.DeleteRange) replica.write(new DeleteRange(NUL, utf8("z"), false));
    assertEquals(EtcdCommands.DELETED_MAX, deleted.deleted());
  }

  // ---------------------------------------------------------------------------------- transactions

  @Test
  void aScanAtAPastRevisionIsChargedForKeysCreatedLater() throws Exception {
    long revision = put("a=1");
    putMany(1_000, 0);
    Range past = Range.of(NUL, NUL, 0, revision);
    Txn scans = all(Collections.nCopies(100, past).toArray(Op[]::new));

    assertFails(EtcdError.TOO_MANY_KEYS, replica.write(all(scans, DeleteRange.of(utf8("a")))));
    assertFails(EtcdError.TOO_MANY_KEYS, replica.read(past));
    assertEquals(1, ((EtcdResponse.Range) replica.readSnapshot(past)).count());
  }

  @Test
  void aComparisonMustHoldForEveryKeyOfItsRange() throws Exception {
    long a = put("a=1");
    put("b=2");

    assertTrue(holds(new Compare(NUL, NUL, Target.MOD, Result.GREATER, a - 1, NONE)));
    assertFalse(holds(new Compare(NUL, NUL, Target.MOD, Result.GREATER, a, NONE)));
    assertTrue(holds(new Compare(NUL, NUL, Target.VALUE, Result.LESS, 0, utf8("3"))));
    assertTrue(holds(new Compare(NUL, NUL, Target.LEASE, Result.EQUAL, 0, NONE)));
  }

  @Test
  void aMissingKeyHasZeroesAndNoValueAtAll() throws Exception {
    assertTrue(holds(Compare.equal(utf8("a"), Target.CREATE, 0)));
    assertFalse(holds(new Compare(utf8("a"), NONE, Target.VALUE, Result.EQUAL, 0, NONE)));
    assertFalse(holds(new Compare(utf8("a"), NONE, Target.VALUE, Result.NOT_EQUAL, 0, NUL)));
  }

  @Test
  void nestedComparisonsSeeTheStateBeforeAndReadsSeeEarlierSteps() throws Exception {
    Compare absent = Compare.equal(utf8("a"), Target.VERSION, 0);
    Txn nested = new Txn(List.of(absent), List.of(ALL), List.of());

    var txn = (EtcdResponse.Txn) replica.write(all(ALL, Put.of(utf8("a"), utf8("1"), 0), nested));

    var inner = (EtcdResponse.Txn) txn.responses().getLast();
    assertTrue(inner.succeeded());
    assertEquals("a=1", shown(((EtcdResponse.Range) inner.responses().getFirst()).kvs()));
    assertEquals(get("a").modRevision(), txn.revision());
    assertEquals(txn.revision() - 1, txn.responses().getFirst().revision());
  }

  @Test
  void aFailedStepUndoesTheOthersAndPutsAreCheckedBeforeReads() throws Exception {
    Put good = Put.of(utf8("a"), NONE, 0);
    Range future = Range.of(NUL, NUL, 0, 99);

    assertFails(EtcdError.FUTURE_REVISION, replica.write(all(good, future)));
    assertFails(
        EtcdError.LEASE_NOT_FOUND, replica.write(all(good, future, Put.of(utf8("b"), NONE, 7))));
    assertEquals(" of 0", shown(ALL));
  }

  @Test
  void aBranchMayNotWriteAKeyTwice() throws Exception {
    Put put = Put.of(utf8("b"), NONE, 0);
    DeleteRange around = new DeleteRange(utf8("a"), utf8("c"), false);

    EtcdRules.checkDuplicates(all(around, around));
    EtcdRules.checkDuplicates(all(new Txn(List.of(), List.of(put), List.of(put))));
    for (Txn twice : List.of(all(put, put), all(put, around), all(all(put), put))) {
      EtcdFailed failed = assertThrows(EtcdFailed.class, () -> EtcdRules.checkDuplicates(twice));
      assertEquals(EtcdError.DUPLICATE_KEY, failed.error());
    }
  }

  @Test
  void anInvalidCommandGetsItsErrorAndStopsNoReplica() throws Exception {
    Put empty = Put.of(NONE, NONE, 0);
    Txn tooMany = new Txn(List.of(), Collections.nCopies(129, ALL), List.of());

    assertTrue(replica.refusal(empty).isEmpty());
    assertFails(EtcdError.EMPTY_KEY, replica.write(empty));
    assertFails(EtcdError.TOO_MANY_OPS, replica.write(tooMany));
    assertFails(EtcdError.VALUE_PROVIDED, replica.write(new Put(NUL, NUL, 0, false, true, false)));
    assertFails(EtcdError.LEASE_PROVIDED, replica.write(new Put(NUL, NUL, 1, false, false, true)));
    assertFails(EtcdError.KEY_TOO_LONG, replica.write(Put.of(new byte[65_537], NONE, 0)));
    assertFails(EtcdError.LEASE_TTL_TOO_LARGE, replica.write(new LeaseGrant(0, Long.MAX_VALUE)));
  }

  // ---------------------------------------------------------------------------------------- leases

  @Test
  void aLeaseAndItsKeysExpireOneTtlAfterTheLastRenewal() throws Exception {
    replica.write(new LeaseGrant(-5, 10));
    replica.write(Put.of(utf8("a"), NONE, -5));
    replica.pass(6 * SECOND);
    assertEquals(4, timeToLive(-5));
    assertEquals(10, keepAlive(-5));
    replica.pass(9 * SECOND);
    assertEquals("a= of 1", shown(ALL));

    replica.pass(SECOND);

    assertEquals(" of 0", shown(ALL));
    assertEquals(-1, timeToLive(-5));
    assertEquals(0, keepAlive(-5));
  }

  @Test
  void theLateExpiryOfALeaseSparesItsSuccessorWithTheSameId() throws Exception {
    long granted = replica.write(new LeaseGrant(7, 10)).revision();
    assertFails(EtcdError.LEASE_EXISTS, replica.write(new LeaseGrant(7, 10)));
    replica.write(new LeaseRevoke(7));
    replica.write(new LeaseGrant(7, 0));

    replica.write(new EtcdRequest.LeaseExpire(7, granted));

    assertEquals(EtcdRules.TTL_SECONDS_MIN, timeToLive(7));
    assertFalse(replica.refusal(new EtcdRequest.LeaseExpire(7, granted)).isEmpty());
  }

  @Test
  void aNewLeaderTimesTheLeasesThatItFinds() throws Exception {
    long id = ((EtcdResponse.Lease) replica.write(new LeaseGrant(0, 10))).id();
    replica.pass(9 * SECOND);

    replica.companion.lead(replica.nowNanos, replica.state.reader());

    assertEquals(10, timeToLive(id));
  }

  @Test
  void aLeaseTakesABoundedNumberOfKeys() throws Exception {
    replica.write(new LeaseGrant(7, 10));
    putMany(KvState.KEYS_MAX, 7);

    assertFails(EtcdError.LEASE_FULL, replica.write(Put.of(utf8("z"), NONE, 7)));
    var keys = (EtcdResponse.LeaseKeys) replica.readSnapshot(new EtcdRequest.LeaseKeys(7));
    assertEquals(KvState.KEYS_MAX, keys.keys().size());
  }

  // ------------------------------------------------------------------------ native keys and leases

  @Test
  void reservedKeysAreHiddenAndCannotBeChanged() throws Exception {
    byte[] own = utf8("dcore/locks/a");
    replica.write(new KvOp.Put(own, utf8("held")));
    putAll("dcore=1", "dcore0=2");

    assertEquals("dcore=1 more of 2", shown(Range.of(NUL, NUL, 1, 0)));
    assertEquals(" of 0", shown(Range.of(own)));
    assertTrue(holds(Compare.equal(own, Target.VERSION, 0)));
    assertFails(EtcdError.RESERVED_KEY, replica.write(Put.of(own, NONE, 0)));
    replica.write(DeleteRange.of(own));
    replica.write(new DeleteRange(NUL, NUL, false));
    assertEquals(1, Objects.requireNonNull(KvState.item(replica.state.reader(), own)).version());
  }

  @Test
  void nativeLeasesHaveASeparateNamespace() throws Exception {
    replica.write(new KvMutation.GrantLease(7, 60 * SECOND));
    replica.write(new KvOp.Put(utf8("native"), NONE, 7));
    assertFails(EtcdError.LEASE_NOT_FOUND, replica.write(Put.of(utf8("a"), NONE, 7)));
    assertFails(EtcdError.LEASE_NOT_FOUND, replica.write(new LeaseRevoke(7)));
    assertEquals(0, keepAlive(7));
    assertEquals(List.of(), leases());

    replica.write(new LeaseGrant(7, 60));
    replica.write(Put.of(utf8("a"), NONE, 7));
    assertEquals(List.of(7L), leases());
    replica.write(new LeaseRevoke(7));

    assertEquals("native= of 1", shown(ALL));
    assertEquals(1, KvMachine.leases(replica.state.reader(), 0, 9).getFirst().keys());
  }

  @Test
  void aNativePutKeepsALeaseOfEtcdsApiThatItNames() throws Exception {
    replica.write(new LeaseGrant(7, 60));
    replica.write(Put.of(utf8("a"), NONE, 7));

    assertInstanceOf(KvAnswer.Stored.class, replica.write(new KvOp.Put(utf8("a"), NUL, 7)));

    replica.write(new LeaseRevoke(7));
    assertEquals(" of 0", shown(ALL));
  }

  @Test
  void nativeCommandsReadAndDeleteTheLargestKeyAndValue() throws Exception {
    byte[] key = new byte[EtcdRules.KEY_BYTES_MAX];
    Put large = Put.of(utf8("a"), new byte[EtcdRules.REQUEST_BYTES_MAX - 32], 0);
    assertTrue(replica.refusal(large).isEmpty());
    replica.write(large);
    replica.write(Put.of(key, NONE, 0));
    KvMutation read = new KvMutation.Txn(List.of(), List.of(new KvOp.Get(utf8("a"))), List.of());

    assertInstanceOf(KvAnswer.Decided.class, replica.write(read));
    assertTrue(replica.refusal(KvMessages.MUTATIONS.encode(KvOp.Delete.of(key))).isEmpty());
    replica.write(KvOp.Delete.of(key));
    assertNull(KvState.item(replica.state.reader(), key));
  }

  // -------------------------------------------------------------------------------------- refusals

  @Test
  void aFullStoreRefusesOnlyWhatMakesItLarger() throws Exception {
    EtcdReplica small = new EtcdReplica(StoreLimits.DEFAULT.withStateBytes(2_000), 4);
    Put first = Put.of(utf8("a"), new byte[2_000], 0);
    Put second = Put.of(utf8("b"), new byte[100], 0);
    small.write(first);

    for (EtcdRequest.Command more : List.of(second, all(all(second)), new LeaseGrant(0, 9))) {
      assertEquals(ErrorCode.STORE_FULL, small.refusal(more).code());
    }
    assertTrue(small.refusal(first).isEmpty());
    assertTrue(small.refusal(all(DeleteRange.of(utf8("a")), second)).isEmpty());
  }

  @Test
  void aFullStoreGivesNoCreditForStepsThatFreeNothing() throws Exception {
    EtcdReplica small = new EtcdReplica(StoreLimits.DEFAULT.withStateBytes(2_000), 4);
    byte[] key = utf8("a");
    small.write(new LeaseGrant(7, 10));
    small.write(Put.of(key, new byte[1_000], 7));
    small.write(new KvOp.Put(utf8("dcore/own"), new byte[1_000]));
    Put more = Put.of(utf8("b"), new byte[100], 0);
    Put smaller = Put.of(key, NONE, 7);

    for (EtcdRequest.Command growing :
        List.of(
            all(new Txn(List.of(), List.of(Put.of(key, new byte[9_000], 7)), List.of(smaller))),
            all(new Txn(List.of(), List.of(), List.of(smaller)), more),
            all(DeleteRange.of(utf8("dcore/own")), more),
            new Put(key, new byte[1_100], 0, false, false, true))) {
      assertEquals(ErrorCode.STORE_FULL, small.refusal(growing).code());
    }
    assertTrue(small.refusal(all(all(smaller))).isEmpty());
  }

  @Test
  void aFullStoreCountsTheLeaseOfAPutThatKeepsItsValue() throws Exception {
    EtcdReplica small = new EtcdReplica(StoreLimits.DEFAULT.withStateBytes(2_000), 4);
    byte[] key = utf8("a");
    small.write(new LeaseGrant(7, 10));
    small.write(Put.of(key, new byte[2_000], 0));
    Put attach = new Put(key, NONE, 7, false, true, false);
    Put touch = new Put(key, NONE, 0, false, true, false);

    for (EtcdRequest.Command growing :
        List.of(attach, all(all(attach)), all(touch, Put.of(utf8("b"), NONE, 0)))) {
      assertEquals(ErrorCode.STORE_FULL, small.refusal(growing).code());
    }
    assertTrue(small.refusal(touch).isEmpty());
    small.write(attach);
    assertTrue(small.refusal(attach).isEmpty());
  }

  @Test
  void commandsWaitUntilAllReplicasKnowThem() throws Exception {
    EtcdReplica earlier = new EtcdReplica(StoreLimits.DEFAULT, 3);

    assertEquals(ErrorCode.UNSUPPORTED, earlier.refusal(Put.of(NUL, NONE, 0)).code());
    assertFails(EtcdError.NOT_UPGRADED, earlier.read(new EtcdRequest.Supported()));
    assertInstanceOf(EtcdResponse.Done.class, replica.read(new EtcdRequest.Supported()));
  }

  @Test
  void aClusterIdWaitsForItsVersionAndTheFirstOneStays() throws Exception {
    EtcdReplica earlier = new EtcdReplica(StoreLimits.DEFAULT, StoreVersion.ETCD);
    EtcdReplica fresh = new EtcdReplica(StoreLimits.DEFAULT, StoreVersion.CLUSTER_ID);

    fresh.write(new EtcdRequest.ProposeClusterId(7));

    assertEquals(
        7, ((EtcdResponse.ClusterId) fresh.write(new EtcdRequest.ProposeClusterId(8))).id());
    assertEquals(
        ErrorCode.UNSUPPORTED, earlier.refusal(new EtcdRequest.ProposeClusterId(7)).code());
  }

  private long put(String pair) throws Exception {
    String[] parts = pair.split("=", 2);
    return replica.write(Put.of(utf8(parts[0]), utf8(parts[1]), 0)).revision();
  }

  private void putAll(String... pairs) throws Exception {
    for (String pair : pairs) {
      put(pair);
    }
  }

  private void putMany(int keys, long lease) throws Exception {
    for (int from = 0; from < keys; from += 100) {
      List<Op> puts = new ArrayList<>();
      for (int i = from; i < from + 100; i++) {
        puts.add(Put.of(utf8("k" + i), NONE, lease));
      }
      replica.write(new Txn(List.of(), puts, List.of()));
    }
  }

  private KeyValue get(String key) throws Exception {
    return ((EtcdResponse.Range) replica.read(Range.of(utf8(key)))).kvs().getFirst();
  }

  private boolean holds(Compare compare) throws Exception {
    Txn txn = new Txn(List.of(compare), List.of(), List.of());
    boolean read = ((EtcdResponse.Txn) replica.read(txn)).succeeded();
    assertEquals(read, ((EtcdResponse.Txn) replica.write(txn)).succeeded());
    return read;
  }

  private long timeToLive(long id) throws Exception {
    return ((EtcdResponse.TimeToLive) replica.askLeader(new LeaseTimeToLive(id))).ttlSeconds();
  }

  private long keepAlive(long id) throws Exception {
    return ((EtcdResponse.Lease) replica.askLeader(new LeaseKeepAlive(id))).ttlSeconds();
  }

  private List<Long> leases() throws Exception {
    return ((EtcdResponse.Leases) replica.read(new EtcdRequest.LeaseList())).ids();
  }

  private String shown(Range range) throws Exception {
    var found = (EtcdResponse.Range) replica.read(range);
    return shown(found.kvs()) + (found.more() ? " more" : "") + " of " + found.count();
  }

  private static String shown(List<KeyValue> kvs) {
    return kvs.stream()
        .map(kv -> new String(kv.key(), UTF_8) + "=" + new String(kv.value(), UTF_8))
        .collect(Collectors.joining(" "));
  }

  private static Txn all(Op... steps) {
    return new Txn(List.of(), List.of(steps), List.of());
  }

  private static Range only(boolean keys, boolean count) {
    return new Range(
        NUL, NUL, 0, 0, SortOrder.NONE, SortTarget.KEY, false, keys, count, Filter.NONE);
  }

  private static Range sorted(SortOrder order, SortTarget target, long limit) {
    return new Range(NUL, NUL, limit, 0, order, target, false, false, false, Filter.NONE);
  }

  private static Range filtered(byte[] key, byte[] end, Filter filter) {
    return new Range(key, end, 1, 0, SortOrder.NONE, SortTarget.KEY, false, false, false, filter);
  }

  private static void assertFails(EtcdError error, EtcdResponse response) {
    assertEquals(error, assertInstanceOf(EtcdResponse.Failed.class, response).error());
  }
}
