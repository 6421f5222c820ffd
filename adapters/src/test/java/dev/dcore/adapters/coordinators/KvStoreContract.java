package dev.dcore.adapters.coordinators;

import static dev.dcore.adapters.coordinators.Connection.bytes;
import static dev.dcore.adapters.coordinators.Connection.refusal;
import static dev.dcore.adapters.coordinators.Connection.text;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.coordinators.Guarantees;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvAnswer.Decided;
import dev.dcore.kernel.store.KvAnswer.Deleted;
import dev.dcore.kernel.store.KvAnswer.Failed;
import dev.dcore.kernel.store.KvAnswer.Found;
import dev.dcore.kernel.store.KvAnswer.Granted;
import dev.dcore.kernel.store.KvAnswer.Revoked;
import dev.dcore.kernel.store.KvAnswer.Stored;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvCompare.Relation;
import dev.dcore.kernel.store.KvCompare.Target;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.sim.history.KeyValueModel.Input;
import dev.dcore.sim.history.KeyValueModel.Output;
import dev.dcore.sim.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;

/// Promises of every [KvStore], whatever system answers. What a store declares in its guarantees is
/// tested as it declares it; what a system has no means for may be refused in a sentence.
///
/// Each test uses keys of its own, so that a server can serve all of them.
public abstract class KvStoreContract {
  /// Names of keys that a system may take for something else, of all bytes.
  private static final String[] NAMES = {
    "a",
    "a/b",
    "a//b",
    "a/",
    "a.b",
    "/",
    "//",
    ".",
    "..",
    "../a",
    "/.",
    "\0",
    "\0\0",
    "a\0",
    " ",
    "\n",
    "\t\r\u001b\u007f",
    "%",
    "%00",
    "%2F",
    "\\",
    "\u00c3\u00a9",
    "\u00e9",
    "\u0080",
    "\u00ff",
    "\u00ff\u00ff",
    IntStream.rangeClosed(0, 0xFF).mapToObj(Character::toString).collect(Collectors.joining())
  };

  /// The shortest lease that all systems grant.
  private static final Duration SHORT = Duration.ofSeconds(2);

  /// Longer than any test that does not wait for its end, also on a busy machine. ZooKeeper grants
  /// up to 15 seconds.
  private static final Duration LONG = Duration.ofSeconds(12);

  private final List<KvStore> opened = new ArrayList<>();
  private Connection store;
  private @Nullable Connection other;

  /// Opens another connection to the same store; the suite closes it.
  protected abstract KvStore open() throws Exception;

  @BeforeEach
  void connect() throws Exception {
    String prefix = Long.toString(System.nanoTime(), Character.MAX_RADIX) + "/";
    store = new Connection(opened(), prefix);
  }

  @AfterEach
  void close() {
    opened.forEach(KvStore::close);
  }

  /// A second connection, for the tests that need one.
  private synchronized Connection other() throws Exception {
    Connection connection = other == null ? new Connection(opened(), store.prefix()) : other;
    other = connection;
    return connection;
  }

  private KvStore opened() throws Exception {
    KvStore connection = open();
    opened.add(connection);
    return connection;
  }

  // ------------------------------------------------------------------------------ keys and values

  @Test
  void aKeyHasTheValueThatWasPutLast() throws Exception {
    store.put("a", "1");
    store.put("a", "2");

    assertEquals(Optional.of("2"), store.value("a"));
  }

  @Test
  void aKeyThatWasNeverPutIsNotFound() throws Exception {
    assertEquals(Optional.empty(), store.item("a"));
  }

  @Test
  void aKeyKnowsItsRevisionsAndVersion() throws Exception {
    Stored first = store.put("a", "1");
    store.put("b", "1");
    Stored second = store.put("a", "2");

    KvItem item = store.item("a").orElseThrow();
    assertEquals(first.revision(), item.createRevision());
    assertEquals(second.revision(), item.revision());
    assertEquals(2, item.version());
  }

  @Test
  void revisionsRiseWithEachWrite() throws Exception {
    List<Long> revisions =
        List.of(
            store.put("a", "1").revision(),
            other().put("b", "1").revision(),
            store.delete("a").revision(),
            other().put("a", "1").revision());

    assertEquals(revisions.stream().sorted().distinct().toList(), revisions);
  }

  @Test
  void versionsCountTheWritesOfAKey() throws Exception {
    assertEquals(1, store.put("a", "1").version());
    assertEquals(2, other().put("a", "1").version());
  }

  @Test
  void aDeletedKeyIsGone() throws Exception {
    store.put("a", "1");

    assertEquals(1, store.delete("a").keys());
    assertEquals(Optional.empty(), store.item("a"));
  }

  @Test
  void deletingAMissingKeyDeletesNothing() throws Exception {
    assertEquals(0, store.delete("a").keys());
  }

  @Test
  void aKeyThatComesBackBeginsAnew() throws Exception {
    store.put("a", "1");
    store.put("a", "1");
    store.delete("a");
    Stored again = store.put("a", "1");

    KvItem item = store.item("a").orElseThrow();
    assertEquals(1, again.version());
    assertEquals(1, item.version());
    assertEquals(again.revision(), item.createRevision());
  }

  @Test
  void deletingARangeLeavesItsNeighbours() throws Exception {
    putAll("a", "b", "b/1", "ba", "c");

    assertEquals(3, store.execute(Deleted.class, new KvOp.Delete(store.range("b"))).keys());
    assertEquals(List.of("a", "c"), store.names(store.range("")));
  }

  @Test
  void aPartOfARangeIsItsFirstKeys() throws Exception {
    putAll("a", "b", "c", "d", "e");
    KvMutation part = new KvMutation.DeletePart(store.range(""), 3);

    assertEquals(3, store.execute(Deleted.class, part).keys());
    assertEquals(List.of("d", "e"), store.names(store.range("")));
    assertEquals(2, store.execute(Deleted.class, part).keys());
  }

  @Test
  void keysAreAnyBytes() throws Exception {
    putAll(NAMES);

    for (String name : NAMES) {
      assertEquals(Optional.of(name), store.value(name));
    }
  }

  @Test
  void keysHaveUpTo1024Bytes() throws Exception {
    String name = "k".repeat(1_024 - store.key("").length);
    store.put(name, "1");

    assertEquals(List.of(name), store.names(store.range("")));
  }

  @Test
  void aValueMayBeEmpty() throws Exception {
    store.put("a", "");

    assertEquals(Optional.of(""), store.value("a"));
  }

  @Test
  void aValueMayHave512KiB() throws Exception {
    byte[] value = new byte[512 << 10];
    new Random(1).nextBytes(value);
    store.execute(new KvOp.Put(store.key("a"), value));

    assertArrayEquals(value, store.item("a").orElseThrow().value());
  }

  @Test
  void readsSeeWhatAnotherConnectionWrote() throws Exception {
    for (int i = 0; i < 20; i++) {
      String value = String.valueOf(i);
      store.put("a", value);
      assertEquals(Optional.of(value), other().value("a"));
    }
  }

  @Test
  void readsOfFollowersSeeWhatAnotherConnectionWrote() throws Exception {
    KvQuery get = new KvQuery.Get(store.key("a"), 0);
    for (int i = 0; i < 20; i++) {
      String value = String.valueOf(i);
      store.put("a", value);
      Found found =
          Connection.found(Connection.await(other().store().ask(get, ReadLevel.FOLLOWER)));
      assertEquals(value, text(found.items().getFirst().value()));
    }
  }

  // ---------------------------------------------------------------------------------------- ranges

  @Test
  void scansAreInTheOrderOfBytes() throws Exception {
    putAll(NAMES);
    List<String> ordered = Stream.of(NAMES).sorted().toList();

    assertEquals(ordered, store.names(store.scan(store.range(""), 1_000, false)));
    assertEquals(ordered.reversed(), store.names(store.scan(store.range(""), 1_000, true)));
  }

  @Test
  void aLimitedScanSaysThatThereIsMore() throws Exception {
    putAll("a", "b", "c");

    Found found = store.scan(store.range(""), 2, false);
    assertEquals(List.of("a", "b"), store.names(found));
    assertTrue(found.more());
  }

  @Test
  void aLimitedScanFromTheEndHasTheLastKeys() throws Exception {
    putAll("a", "b", "c");

    Found found = store.scan(store.range(""), 2, true);
    assertEquals(List.of("c", "b"), store.names(found));
    assertTrue(found.more());
  }

  @Test
  void aScanThatHasAllSaysSo() throws Exception {
    putAll("a", "b");

    assertFalse(store.scan(store.range(""), 2, false).more());
  }

  @Test
  void pagesFollowEachOther() throws Exception {
    putAll("a", "a\0", "a/b", "ab", "b");
    List<String> names = new ArrayList<>();
    KeyRange left = store.range("");
    boolean more = true;
    while (more) {
      Found page = store.scan(left, 2, false);
      names.addAll(store.names(page));
      left = left.after(page.items().getLast().key());
      more = page.more();
    }

    assertEquals(List.of("a", "a\0", "a/b", "ab", "b"), names);
  }

  @Test
  void aRangeHasItsStartAndNotItsEnd() throws Exception {
    putAll("a", "b", "c", "d");

    assertEquals(List.of("b", "c"), store.names(new KeyRange(store.key("b"), store.key("d"))));
  }

  @Test
  void anEmptyRangeHasNoKeys() throws Exception {
    putAll("a");

    assertEquals(List.of(), store.names(new KeyRange(store.key("a"), store.key("a"))));
  }

  @Test
  void aRangeMayHaveNoEnd() throws Exception {
    putAll("a", "b", "c");

    assertEquals(
        List.of("b", "c"), store.names(store.scan(new KeyRange(store.key("b"), null), 2, false)));
  }

  @Test
  void theLastKeysOfAllAreFound() throws Exception {
    byte[] last = bytes("\u00ff\u00ff" + store.prefix());
    store.execute(new KvOp.Put(last, bytes("1")));

    Found found = store.scan(KeyRange.ofPrefix(bytes("\u00ff\u00ff")), 1_000, true);
    assertTrue(found.items().stream().anyMatch(item -> Arrays.equals(last, item.key())));
  }

  @Test
  void anEarlierRevisionIsReadAsItWasOrRefused() throws Throwable {
    long revision = store.put("a", "1").revision();
    store.put("a", "2");

    answeredOrRefused(
        store.store().ask(new KvQuery.Get(store.key("a"), revision), ReadLevel.LINEARIZABLE),
        answer -> {
          assertEquals("1", text(Connection.found(answer).items().getFirst().value()));
        });
  }

  @Test
  void aRevisionToComeIsNotRead() throws Throwable {
    long revision = store.put("a", "1").revision();

    answeredOrRefused(
        store.store().ask(new KvQuery.Get(store.key("a"), 2 * revision), ReadLevel.LINEARIZABLE),
        answer ->
            assertEquals(
                KvFailure.FUTURE_REVISION, assertInstanceOf(Failed.class, answer).failure()));
  }

  @Test
  void aCompactedRevisionIsNotRead() throws Throwable {
    long old = store.put("a", "1").revision();
    long latest = store.put("a", "2").revision();

    answeredOrRefused(
        store.store().execute(new KvMutation.Compact(latest)),
        compacted -> {
          assertInstanceOf(KvAnswer.Compacted.class, compacted);
          KvAnswer answer = store.ask(new KvQuery.Get(store.key("a"), old));
          assertEquals(KvFailure.COMPACTED, assertInstanceOf(Failed.class, answer).failure());
        });
  }

  @Test
  void aScanIsOfOneMoment() throws Exception {
    FutureTask<Void> writer =
        started(
            () -> {
              for (int i = 0; i < 50; i++) {
                String value = String.valueOf(i);
                other()
                    .decide(
                        List.of(),
                        List.of(other().putting("a", value), other().putting("b", value)),
                        List.of());
              }
            });

    while (!isDoneWithin(Duration.ZERO, writer)) {
      List<KvItem> items = store.scan(store.range(""), 2, false).items();
      assertTrue(
          items.isEmpty() || items.getFirst().revision() == items.getLast().revision(),
          "keys that are always written together differ");
    }
  }

  @Test
  void theKeyThatWasCreatedBeforeIsFound() throws Exception {
    // In another order than that of their names.
    long[] created = new long[5];
    String[] names = {"c", "a", "e", "b", "d"};
    for (int i = 0; i < names.length; i++) {
      created[i] = store.put(names[i], "").revision();
    }
    store.put("c", "a later value changes no order");
    store.delete("a");
    store.delete("b");

    assertEquals(List.of(), predecessor(created[0]));
    assertEquals(List.of("c"), predecessor(created[2]));
    assertEquals(List.of("e"), predecessor(created[4]));
  }

  private List<String> predecessor(long revision) throws ExecutionException {
    KvQuery query = new KvQuery.Predecessor(store.range(""), revision);
    return store.names(Connection.found(store.ask(query)));
  }

  // ----------------------------------------------------------------------------------- comparisons

  @Test
  void numbersOfAKeyAreCompared() throws Exception {
    store.put("a", "1");
    store.put("a", "2");
    KvItem item = store.item("a").orElseThrow();

    assertNumbers("a", Target.VERSION, item.version());
    assertNumbers("a", Target.CREATE_REVISION, item.createRevision());
    assertNumbers("a", Target.REVISION, item.revision());
  }

  @Test
  void numbersOfAMissingKeyAreZero() throws Exception {
    assertNumbers("a", Target.VERSION, 0);
    assertNumbers("a", Target.CREATE_REVISION, 0);
    assertNumbers("a", Target.REVISION, 0);
  }

  @Test
  void valuesAreComparedAsUnsignedBytes() throws Exception {
    store.put("a", "m\u0080");

    for (String value : List.of("", "m", "m\u007f", "m\u0080", "m\u0080\0", "m\u0081", "\u00ff")) {
      assertRelations("m\u0080".compareTo(value), "a", Target.VALUE, 0, value);
    }
  }

  @Test
  void noComparisonOfAMissingValueHolds() throws Exception {
    for (Relation relation : Relation.values()) {
      assertFalse(
          store.holds(new KvCompare(store.key("a"), Target.VALUE, relation, 0, bytes("1"))),
          relation.name());
    }
  }

  private void assertNumbers(String name, Target target, long stored) throws ExecutionException {
    for (long number = Math.max(0, stored - 1); number <= stored + 1; number++) {
      assertRelations(Long.compare(stored, number), name, target, number, "");
    }
  }

  private void assertRelations(int order, String name, Target target, long number, String value)
      throws ExecutionException {
    Map<Relation, Boolean> expected =
        Map.of(
            Relation.EQUAL,
            order == 0,
            Relation.NOT_EQUAL,
            order != 0,
            Relation.LESS,
            order < 0,
            Relation.GREATER,
            order > 0);
    for (Relation relation : Relation.values()) {
      KvCompare compare = new KvCompare(store.key(name), target, relation, number, bytes(value));
      assertEquals(
          expected.get(relation),
          store.holds(compare),
          target + " " + relation + " " + number + value);
    }
  }

  @Test
  void aKeyThatCameBackIsNotTheOldOne() throws Exception {
    Stored old = store.put("a", "1");
    store.delete("a");
    store.put("a", "1");

    assertFalse(store.holds(KvCompare.revisionIs(store.key("a"), old.revision())));
    assertFalse(
        store.holds(
            new KvCompare(
                store.key("a"),
                Target.CREATE_REVISION,
                Relation.EQUAL,
                old.revision(),
                bytes(""))));
  }

  // ---------------------------------------------------------------------------------- transactions

  @Test
  void aTransactionWhoseComparisonsHoldTakesTheFirstBranch() throws Exception {
    Decided decided =
        store.decide(
            List.of(KvCompare.absent(store.key("a")), KvCompare.absent(store.key("b"))),
            List.of(store.putting("a", "then")),
            List.of(store.putting("a", "otherwise")));

    assertTrue(decided.succeeded());
    assertEquals(Optional.of("then"), store.value("a"));
  }

  @Test
  void aTransactionOfWhichOneComparisonFailsTakesTheOtherBranch() throws Exception {
    store.put("b", "1");

    Decided decided =
        store.decide(
            List.of(KvCompare.absent(store.key("a")), KvCompare.absent(store.key("b"))),
            List.of(store.putting("a", "then")),
            List.of(store.putting("a", "otherwise")));

    assertFalse(decided.succeeded());
    assertEquals(Optional.of("otherwise"), store.value("a"));
  }

  @Test
  void eachStepOfATransactionIsAnswered() throws Exception {
    store.put("b", "1");
    putAll("c1", "c2");

    Decided decided =
        store.decide(
            List.of(),
            List.of(
                store.putting("a", "1"),
                store.putting("b", "2"),
                new KvOp.Delete(store.range("c")),
                KvOp.Delete.of(store.key("d"))),
            List.of());

    long revision = decided.revision();
    assertEquals(
        List.of(
            new Stored(revision, 1),
            new Stored(revision, 2),
            new Deleted(revision, 2),
            new Deleted(revision, 0)),
        decided.answers());
  }

  @Test
  void allWritesOfATransactionHaveOneRevision() throws Exception {
    Decided decided =
        store.decide(
            List.of(), List.of(store.putting("a", "1"), store.putting("b", "1")), List.of());

    assertEquals(decided.revision(), store.item("a").orElseThrow().revision());
    assertEquals(decided.revision(), store.item("b").orElseThrow().revision());
  }

  @Test
  void aTransactionOfWhichAStepFailsChangesNothing() throws Exception {
    long noLease = 987_654_321;
    KvAnswer answer =
        store.execute(
            new KvMutation.Txn(
                List.of(),
                List.of(store.putting("a", "1"), new KvOp.Put(store.key("b"), bytes("1"), noLease)),
                List.of()));

    assertInstanceOf(KvAnswer.Failed.class, answer);
    assertEquals(List.of(), store.names(store.range("")));
  }

  @Test
  void aTransactionThatPutsAKeyTwiceIsRefusedOrLeavesTheLastValue() throws Throwable {
    answeredOrRefused(
        store
            .store()
            .execute(
                new KvMutation.Txn(
                    List.of(),
                    List.of(store.putting("a", "1"), store.putting("a", "2")),
                    List.of())),
        _ -> assertEquals(Optional.of("2"), store.value("a")));
  }

  @Test
  void aTransactionReadsSeveralKeysAtOnce() throws Exception {
    putAll("a", "b1", "b2");

    Decided decided =
        store.decide(
            List.of(),
            List.of(
                new KvOp.Get(store.key("a")),
                new KvOp.Get(store.key("c")),
                new KvOp.Scan(store.range("b"), 10, true)),
            List.of());

    assertEquals(
        List.of(List.of("a"), List.of(), List.of("b2", "b1")),
        decided.answers().stream().map(step -> store.names(Connection.found(step))).toList());
  }

  @Test
  void aBranchThatWritesAlsoReadsWhereThatIsDeclared() throws Exception {
    KvMutation both =
        new KvMutation.Txn(
            List.of(), List.of(store.putting("a", "1"), new KvOp.Get(store.key("a"))), List.of());

    if (store.store().guarantees().readsInWrites()) {
      Decided decided = store.execute(Decided.class, both);
      assertEquals(List.of("a"), store.names(Connection.found(decided.answers().getLast())));
    } else {
      refusal(store.store().execute(both));
      assertEquals(Optional.empty(), store.item("a"));
    }
  }

  @Test
  void aTransactionHasAsManyStepsAsDeclared() throws Exception {
    int most = store.store().guarantees().transactionStepsMax();
    Decided decided = store.execute(Decided.class, steps(most, most, most));

    assertEquals(most, decided.answers().size());
    assertEquals(Math.min(1_000, most), store.names(store.range("then")).size());
  }

  @Test
  void oneStepMoreThanDeclaredIsRefused() throws Exception {
    int most = store.store().guarantees().transactionStepsMax();

    refusal(store.store().execute(steps(most + 1, 1, 1)));
    refusal(store.store().execute(steps(1, most + 1, 1)));
    refusal(store.store().execute(steps(1, 1, most + 1)));
    assertEquals(List.of(), store.names(store.range("")));
  }

  private KvMutation steps(int compares, int then, int otherwise) {
    return new KvMutation.Txn(
        IntStream.range(0, compares).mapToObj(i -> KvCompare.absent(store.key("c" + i))).toList(),
        IntStream.range(0, then).<KvOp>mapToObj(i -> store.putting("then" + i, "")).toList(),
        IntStream.range(0, otherwise).<KvOp>mapToObj(i -> store.putting("else" + i, "")).toList());
  }

  @Test
  void aKeyIsCreatedOnce() throws Exception {
    KvMutation first = KvMutation.Txn.create(store.key("a"), bytes("1"));
    KvMutation second = KvMutation.Txn.create(store.key("a"), bytes("2"));

    assertTrue(store.execute(Decided.class, first).succeeded());
    Decided decided = other().execute(Decided.class, second);
    assertFalse(decided.succeeded());
    Found found = Connection.found(decided.answers().getFirst());
    assertEquals("1", text(found.items().getFirst().value()));
  }

  @Test
  void noSuccessOfContendersIsLost() throws Exception {
    int each = 10;
    store.put("a", "0");
    inParallel(
        4,
        thread -> {
          Connection mine = thread % 2 == 0 ? store : other();
          for (int done = 0; done < each; ) {
            KvItem item = mine.item("a").orElseThrow();
            String next = String.valueOf(Integer.parseInt(text(item.value())) + 1);
            KvCompare unchanged = KvCompare.revisionIs(item.key(), item.revision());
            boolean won =
                mine.decide(List.of(unchanged), List.of(mine.putting("a", next)), List.of())
                    .succeeded();
            done += won ? 1 : 0;
          }
        });

    assertEquals(Optional.of(String.valueOf(4 * each)), store.value("a"));
  }

  @Test
  void answersToManyClientsAreLinearizable() throws Exception {
    List<Operation<Input, Output>> history = Collections.synchronizedList(new ArrayList<>());
    inParallel(
        6,
        client -> {
          Connection mine = client % 2 == 0 ? store : other();
          history.addAll(new RecordingClient(client, mine).run(200));
        });

    RecordingClient.assertLinearizable(history);
  }

  // ---------------------------------------------------------------------------------------- leases

  @Test
  void aRevokedLeaseTakesItsKeysWithIt() throws Exception {
    long lease = store.grant(LONG).lease();
    store.put("a", "1", lease);
    store.put("b", "1", lease);
    store.put("c", "1");

    assertEquals(2, store.execute(Revoked.class, new KvMutation.RevokeLease(lease)).keys());
    assertEquals(List.of("c"), store.names(store.range("")));
  }

  @Test
  void aKeyKnowsItsLease() throws Exception {
    long lease = store.grant(LONG).lease();
    store.put("a", "1", lease);

    assertEquals(lease, store.item("a").orElseThrow().lease());
  }

  @Test
  void aLeaseHasAtLeastTheTimeThatWasAskedFor() throws Exception {
    Granted granted = store.grant(SHORT);

    assertTrue(granted.ttlNanos() >= SHORT.toNanos(), granted.toString());
  }

  @Test
  void aLeaseThatIsKeptAliveHasItsFullTimeAgain() throws Exception {
    Granted granted = store.grant(LONG);

    Granted again = assertInstanceOf(Granted.class, store.keepAlive(granted.lease()));
    assertEquals(granted.lease(), again.lease());
    assertEquals(granted.ttlNanos(), again.ttlNanos());
  }

  @Test
  void anotherConnectionKeepsALeaseAliveWhereThatIsDeclared() throws Throwable {
    long lease = store.grant(LONG).lease();

    if (store.store().guarantees().leases() == Guarantees.Leases.SHARED) {
      assertInstanceOf(Granted.class, other().keepAlive(lease));
    } else {
      answeredOrRefused(
          other().store().keepAlive(lease), answer -> assertInstanceOf(Failed.class, answer));
    }
  }

  @Test
  void aLeaseThatOnlyAClosedConnectionKeptAliveEnds() throws Exception {
    Connection owner = new Connection(opened(), store.prefix());
    long before = System.nanoTime();
    Granted granted = owner.grant(LONG);
    owner.put("a", "1", granted.lease());
    owner.store().close();

    if (store.store().guarantees().leases() == Guarantees.Leases.SHARED) {
      assertInstanceOf(Granted.class, store.keepAlive(granted.lease()));
    } else {
      store.awaitEnd("a");
      assertTrue(System.nanoTime() - before < granted.ttlNanos(), "only its time ended it");
    }
  }

  @Test
  void aLeaseThatHasEndedIsRefused() throws Exception {
    long lease = store.grant(LONG).lease();
    KvMutation revoke = new KvMutation.RevokeLease(lease);
    store.execute(revoke);

    assertNoSuchLease(lease, store.keepAlive(lease));
    assertNoSuchLease(lease, store.execute(revoke));
    assertNoSuchLease(lease, store.execute(new KvOp.Put(store.key("a"), bytes("1"), lease)));
    assertEquals(Optional.empty(), store.item("a"));
  }

  private static void assertNoSuchLease(long lease, KvAnswer answer) {
    Failed failed = assertInstanceOf(Failed.class, answer);
    assertEquals(KvFailure.NO_SUCH_LEASE, failed.failure());
    assertEquals(lease, failed.detail());
  }

  @Test
  void aKeyMovesToAnotherLease() throws Exception {
    long first = store.grant(LONG).lease();
    long second = store.grant(LONG).lease();
    store.put("a", "1", first);
    store.put("a", "2", second);

    store.execute(new KvMutation.RevokeLease(first));
    assertEquals(Optional.of("2"), store.value("a"));
    store.execute(new KvMutation.RevokeLease(second));
    assertEquals(Optional.empty(), store.value("a"));
  }

  @Test
  void aKeyThatIsPutWithoutALeaseLeavesItsLease() throws Exception {
    long lease = store.grant(LONG).lease();
    store.put("a", "1", lease);
    store.put("a", "2");

    store.execute(new KvMutation.RevokeLease(lease));
    assertEquals(Optional.of("2"), store.value("a"));
  }

  @Test
  void aLeaseEndsInParts() throws Exception {
    long lease = store.grant(LONG).lease();
    for (String name : List.of("a", "b", "c")) {
      store.put(name, "1", lease);
    }
    KvMutation part = new KvMutation.EndLeasePart(lease, 0, 2);

    // A system that ends it at once may say so, or that there is no such lease any more.
    int parts = 0;
    while (store.execute(part) instanceof Revoked(long _, int keys) && keys >= 2) {
      assertTrue(++parts < 3, "no part was the last one");
    }
    assertNoSuchLease(lease, store.keepAlive(lease));
    assertEquals(List.of(), store.names(store.range("")));
  }

  @Test
  void aLeaseHasTheNumberThatWasAskedForOrIsRefused() throws Throwable {
    long number = System.nanoTime();
    KvMutation grant = new KvMutation.GrantLease(number, LONG.toNanos());

    answeredOrRefused(
        store.store().execute(grant),
        answer -> {
          assertEquals(number, assertInstanceOf(Granted.class, answer).lease());
          Failed again = assertInstanceOf(Failed.class, store.execute(grant));
          assertEquals(KvFailure.LEASE_EXISTS, again.failure());
        });
  }

  @Test
  void leasesAreListedOrThatIsRefused() throws Throwable {
    Granted granted = store.grant(LONG);
    store.put("a", "1", granted.lease());

    answeredOrRefused(
        store.store().ask(new KvQuery.Leases(granted.lease() - 1, 1), ReadLevel.LINEARIZABLE),
        answer -> {
          Lease lease = assertInstanceOf(KvAnswer.Leases.class, answer).leases().getFirst();
          assertEquals(granted.lease(), lease.id());
          assertEquals(granted.ttlNanos(), lease.ttlNanos());
          assertEquals(1, lease.keys());
        });
  }

  /// These wait for leases to end, all at the same time.
  @TestFactory
  List<DynamicTest> leasesEndInTime() {
    return List.of(
        begun("aKeyIsThereForTheTimeOfItsLease", this::aKeyIsThereForTheTimeOfItsLease),
        begun("aLeaseThatIsKeptAliveStays", this::aLeaseThatIsKeptAliveStays),
        begun("aKeyThatIsPutForATimeGoesAfterIt", this::aKeyThatIsPutForATimeGoesAfterIt),
        begun("aKeyThatIsPutAgainStays", this::aKeyThatIsPutAgainStays));
  }

  private void aKeyIsThereForTheTimeOfItsLease() throws ExecutionException {
    long before = System.nanoTime();
    Granted granted = store.grant(SHORT);
    KvAnswer put = store.execute(new KvOp.Put(store.key("ends"), bytes("1"), granted.lease()));

    if (put instanceof Stored) {
      store.awaitEnd("ends");
    } else {
      assertNoSuchLease(granted.lease(), put); // The machine stood still.
    }
    assertTrue(System.nanoTime() - before >= granted.ttlNanos(), "it ended before its time");
  }

  private void aLeaseThatIsKeptAliveStays() throws Exception {
    store.put("end of twice the time", "1", store.grant(SHORT.multipliedBy(2)).lease());
    FutureTask<Void> twiceTheTime = started(() -> store.awaitEnd("end of twice the time"));
    long kept = System.nanoTime();
    Granted granted = store.grant(SHORT);
    KvOp.Put put = new KvOp.Put(store.key("kept"), bytes("1"), granted.lease());
    boolean lasts = store.execute(put) instanceof Stored;

    while (lasts && !twiceTheTime.isDone()) {
      long asked = System.nanoTime();
      lasts = store.keepAlive(granted.lease()) instanceof Granted;
      if (lasts) {
        kept = asked;
        boolean _ = isDoneWithin(SHORT.dividedBy(5), twiceTheTime);
      }
    }
    boolean stayed = lasts && store.value("kept").equals(Optional.of("1"));
    // It may end when the machine has stood still for all its time.
    assertTrue(
        stayed || System.nanoTime() - kept >= granted.ttlNanos(), "it ended before its time");
    twiceTheTime.get();
  }

  private void aKeyThatIsPutForATimeGoesAfterIt() throws ExecutionException {
    long before = System.nanoTime();
    store.execute(
        Stored.class, new KvMutation.PutForTime(store.key("timed"), bytes("1"), SHORT.toNanos()));

    store.awaitEnd("timed");
    assertTrue(System.nanoTime() - before >= SHORT.toNanos(), "it ended before its time");
  }

  private void aKeyThatIsPutAgainStays() throws ExecutionException {
    store.execute(
        Stored.class, new KvMutation.PutForTime(store.key("again"), bytes("1"), SHORT.toNanos()));
    store.put("again", "2");
    store.put("end of a later lease", "1", store.grant(SHORT.multipliedBy(2)).lease());

    store.awaitEnd("end of a later lease");
    assertEquals(Optional.of("2"), store.value("again"));
  }

  // --------------------------------------------------------------------------------------- watches

  @Test
  void changesAreHeardInOrder() throws Exception {
    KvStore.Notices changes = store.watch(store.range(""), 0);
    other().put("a", "1");
    other().put("a", "2");
    other().delete("a");
    other().put("b", "1");
    long last = other().put("a", "3").revision();

    List<String> heard = new ArrayList<>(changes(Connection.notices(changes, last)));
    while (!hearsAll() && Collections.frequency(heard, "a is gone") > 1) {
      heard.remove(heard.lastIndexOf("a is gone"));
    }
    List<String> latest = List.of("b=1", "a=3");
    assertEquals(
        Stream.of("a=1", "a=2", "a is gone", "b=1", "a=3")
            .filter(each -> hearsAll() || latest.contains(each) || heard.contains(each))
            .toList(),
        heard);
  }

  @Test
  void changesOfATransactionAreHeardTogether() throws Exception {
    assumeTrue(hearsAll(), "only the latest changes are declared");
    other().put("c", "1");
    KvStore.Notices changes = store.watch(store.range(""), 0);
    long revision =
        other()
            .decide(
                List.of(),
                List.of(
                    other().putting("b", "1"),
                    other().putting("a", "1"),
                    KvOp.Delete.of(other().key("c"))),
                List.of())
            .revision();

    List<WatchNotice> notices = Connection.notices(changes, revision);
    assertEquals(1, notices.size());
    assertEquals(List.of("a=1", "b=1", "c is gone"), changes(notices));
  }

  @Test
  void aChangeHasTheKeyAsItIsNow() throws Exception {
    other().put("a", "1");
    KvStore.Notices changes = store.watch(store.range(""), 0);
    long lease = other().grant(LONG).lease();
    long revision = other().put("a", "2", lease).revision();

    List<WatchNotice> notices = Connection.notices(changes, revision);
    KvItem heard = ((WatchNotice.Events) notices.getLast()).events().getLast().item();
    assertEquals(numbers(other().item("a").orElseThrow()), numbers(heard));
  }

  private static List<Long> numbers(KvItem item) {
    return List.of(item.createRevision(), item.revision(), (long) item.version(), item.lease());
  }

  @Test
  void aWatchOfOneKeyHearsOfNoOther() throws Exception {
    KvStore.Notices changes = store.watch(KvOp.only(store.key("b")), 0);
    putAll("a", "b\0", "b/1", "c");
    long last = other().put("b", "1").revision();

    assertEquals(List.of("b=1"), changes(Connection.notices(changes, last)));
  }

  @Test
  void aWatchOfAPrefixHearsOfNoOtherKeys() throws Exception {
    KvStore.Notices changes = store.watch(store.range("b"), 0);
    putAll("a", "c", "B");
    other().put("b/1", "1");
    long last = other().put("b", "1").revision();

    assertEquals(List.of("b/1=1", "b=1"), changes(Connection.notices(changes, last)));
  }

  @Test
  void aWatchGoesOnAfterTheRevisionThatWasRead() throws Exception {
    store.put("a", "1");
    long read = store.scan(store.range(""), 10, false).revision();
    other().put("b", "1");
    KvStore.Notices changes = store.watch(store.range(""), read + 1);
    long last = other().put("c", "1").revision();

    List<WatchNotice> notices = Connection.notices(changes, last);
    if (!(notices.getFirst() instanceof WatchNotice.Resync)) {
      assertEquals(List.of("b=1", "c=1"), changes(notices));
    }
  }

  @Test
  void aWatchSaysWhereItBegins() throws Exception {
    long before = other().put("a", "1").revision();
    KvStore.Notices changes = store.watch(store.range(""), 0);
    long after = other().put("a", "2").revision();

    assertTrue(before <= changes.position() && changes.position() < after);
  }

  @Test
  void aWatcherThatFollowsKnowsAllKeys() throws Exception {
    Follower follower = new Follower(store, store.range(""));
    inParallel(
        4,
        thread -> {
          Connection mine = thread % 2 == 0 ? store : other();
          Random random = new Random(thread);
          for (int i = 0; i < 50; i++) {
            String name = String.valueOf(random.nextInt(5));
            if (random.nextInt(3) == 0) {
              mine.delete(name);
            } else {
              mine.put(name, thread + " " + i);
            }
          }
        });

    follower.assertFollows(other().put("last", "1").revision());
  }

  @Test
  void aSlowWatcherLearnsThatItMissedSomething() throws Exception {
    Follower follower = new Follower(store, store.range(""));
    KvOp.Put write = store.putting("a", "v".repeat(512 << 10));
    Connection.awaitAll(IntStream.range(0, 24).mapToObj(_ -> store.store().execute(write)));

    follower.assertFollows(store.put("last", "1").revision());
    follower.assertFollows(store.put("later", "1").revision());
  }

  @Test
  void anEndedWatchHasNoMoreNotices() throws Exception {
    KvStore.Notices changes = store.watch(store.range(""), 0);
    CompletableFuture<List<WatchNotice>> next = changes.next();
    changes.end();

    assertThrows(ExecutionException.class, () -> Connection.await(next));
    assertThrows(ExecutionException.class, () -> Connection.await(changes.next()));
  }

  private boolean hearsAll() {
    return store.store().guarantees().watches() == Guarantees.Watches.EVERY_CHANGE;
  }

  private List<String> changes(List<WatchNotice> notices) {
    return notices.stream()
        .flatMap(notice -> assertInstanceOf(WatchNotice.Events.class, notice).events().stream())
        .map(
            event ->
                store.name(event.item())
                    + (event.deleted() ? " is gone" : "=" + text(event.item().value())))
        .toList();
  }

  // --------------------------------------------------------------------------------------- closing

  @Test
  void aClosedConnectionFailsRequests() {
    store.store().close();

    assertClosed(store.store().execute(store.putting("a", "1")));
    assertClosed(store.store().ask(new KvQuery.Get(store.key("a"), 0), ReadLevel.LINEARIZABLE));
    assertClosed(store.store().keepAlive(1));
    assertClosed(store.store().watch(new KvWatch(store.range(""), 0)));
  }

  @Test
  void closingEndsWatches() throws Exception {
    CompletableFuture<List<WatchNotice>> next = other().watch(other().range(""), 0).next();
    other().store().close();

    assertClosed(next);
  }

  @Test
  void otherConnectionsStayOpen() throws Exception {
    KvStore.Notices changes = store.watch(store.range(""), 0);
    other().store().close();
    long last = store.put("a", "1").revision();

    assertEquals(List.of("a=1"), changes(Connection.notices(changes, last)));
  }

  private static void assertClosed(CompletableFuture<?> request) {
    Throwable failure =
        assertThrows(ExecutionException.class, () -> Connection.await(request)).getCause();
    assertInstanceOf(IllegalStateException.class, failure);
  }

  // ----------------------------------------------------------------------------------------- parts

  /// Puts keys that have their names as values.
  private void putAll(String... names) throws ExecutionException {
    Connection.awaitAll(
        Stream.of(names).map(name -> store.store().execute(store.putting(name, name))));
  }

  /// Systems differ in what they keep and number: what one has no means for, it refuses in a
  /// sentence.
  private static void answeredOrRefused(
      CompletableFuture<KvAnswer> request, ThrowingConsumer<KvAnswer> check) throws Throwable {
    try {
      Connection.await(request);
    } catch (ExecutionException _) {
      refusal(request);
      return;
    }
    check.accept(Connection.await(request));
  }

  /// Runs a task in several threads at once, each with its number.
  private static void inParallel(int threads, ThrowingConsumer<Integer> task) throws Exception {
    List<FutureTask<Void>> running =
        IntStream.range(0, threads).mapToObj(i -> started(() -> task.accept(i))).toList();
    for (FutureTask<Void> each : running) {
      each.get();
    }
  }

  private static FutureTask<Void> started(Executable task) {
    FutureTask<Void> running =
        new FutureTask<>(
            () -> {
              try {
                task.execute();
              } catch (Throwable e) {
                throw new AssertionError(e.getMessage(), e);
              }
              return null;
            });
    Thread.startVirtualThread(running);
    return running;
  }

  private static boolean isDoneWithin(Duration time, FutureTask<Void> running) throws Exception {
    try {
      running.get(time.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException _) {
      return false;
    }
  }

  /// A test that runs while others wait.
  private static DynamicTest begun(String name, Executable test) {
    return DynamicTest.dynamicTest(name, started(test)::get);
  }
}
