package dev.dcore.adapters.coordinators;

import static dev.dcore.adapters.coordinators.Connection.answeredOrRefused;
import static dev.dcore.adapters.coordinators.Connection.bytes;
import static dev.dcore.adapters.coordinators.Connection.text;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvAnswer.Deleted;
import dev.dcore.kernel.store.KvAnswer.Failed;
import dev.dcore.kernel.store.KvAnswer.Found;
import dev.dcore.kernel.store.KvAnswer.Stored;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The contract for single keys and ranges that every store must meet.
interface KeysContract extends Connected {
  /// Key names that a store might misinterpret, including one with every byte value.
  List<String> NAMES =
      List.of(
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
          IntStream.rangeClosed(0, 0xFF)
              .mapToObj(Character::toString)
              .collect(Collectors.joining()));

  @Test
  default void aKeyHasTheValueThatWasPutLast() throws Exception {
    store().put("a", "1");
    store().put("a", "2");

    assertEquals(Optional.of("2"), store().value("a"));
  }

  @Test
  default void aKeyThatWasNeverPutIsNotFound() throws Exception {
    assertEquals(Optional.empty(), store().item("a"));
  }

  @Test
  default void aKeyKnowsItsRevisionsAndVersion() throws Exception {
    Stored first = store().put("a", "1");
    store().put("b", "1");
    Stored second = store().put("a", "2");

    KvItem item = store().item("a").orElseThrow();
    assertEquals(first.revision(), item.createRevision());
    assertEquals(second.revision(), item.revision());
    assertEquals(2, item.version());
  }

  @Test
  default void revisionsRiseWithEachWrite() throws Exception {
    List<Long> revisions =
        List.of(
            store().put("a", "1").revision(),
            other().put("b", "1").revision(),
            store().delete("a").revision(),
            other().put("a", "1").revision());

    assertEquals(revisions.stream().sorted().distinct().toList(), revisions);
  }

  @Test
  default void versionsCountTheWritesOfAKey() throws Exception {
    assertEquals(1, store().put("a", "1").version());
    assertEquals(2, other().put("a", "1").version());
  }

  @Test
  default void aDeletedKeyIsGone() throws Exception {
    store().put("a", "1");

    assertEquals(1, store().delete("a").keys());
    assertEquals(Optional.empty(), store().item("a"));
  }

  @Test
  default void deletingAMissingKeyDeletesNothing() throws Exception {
    assertEquals(0, store().delete("a").keys());
  }

  @Test
  default void aRecreatedKeyRestartsItsVersion() throws Exception {
    store().put("a", "1");
    store().put("a", "1");
    store().delete("a");
    Stored again = store().put("a", "1");

    KvItem item = store().item("a").orElseThrow();
    assertEquals(1, again.version());
    assertEquals(1, item.version());
    assertEquals(again.revision(), item.createRevision());
  }

  @Test
  default void deletingARangeLeavesItsNeighbours() throws Exception {
    store().putAll("a", "b", "b/1", "ba", "c");

    assertEquals(3, store().execute(Deleted.class, new KvOp.Delete(store().range("b"))).keys());
    assertEquals(List.of("a", "c"), store().names(store().range("")));
  }

  @Test
  default void aPartialDeletionRemovesTheFirstKeys() throws Exception {
    store().putAll("a", "b", "c", "d", "e");
    KvMutation part = new KvMutation.DeletePart(store().range(""), 3);

    assertEquals(3, deleted(part));
    assertEquals(List.of("d", "e"), store().names(store().range("")));
    assertEquals(2, deleted(part));
  }

  private int deleted(KvMutation part) throws ExecutionException {
    return ((Deleted) Connection.await(store().store().execute(part, Fence.NONE))).keys();
  }

  @Test
  default void keysAreAnyBytes() throws Exception {
    store().putAll(NAMES.toArray(String[]::new));

    for (String name : NAMES) {
      assertEquals(Optional.of(name), store().value(name));
    }
  }

  @Test
  default void keysHaveUpTo1024Bytes() throws Exception {
    String name = "k".repeat(1_024 - store().key("").length);
    store().put(name, "1");

    assertEquals(List.of(name), store().names(store().range("")));
  }

  @Test
  default void aValueMayBeEmpty() throws Exception {
    store().put("a", "");

    assertEquals(Optional.of(""), store().value("a"));
  }

  @Test
  default void aValueMayHave512KiB() throws Exception {
    byte[] value = new byte[512 << 10];
    new Random(1).nextBytes(value);
    store().execute(new KvOp.Put(store().key("a"), value));

    assertArrayEquals(value, store().item("a").orElseThrow().value());
  }

  @Test
  default void readsSeeWhatAnotherConnectionWrote() throws Exception {
    for (int i = 0; i < 20; i++) {
      String value = String.valueOf(i);
      store().put("a", value);
      assertEquals(Optional.of(value), other().value("a"));
    }
  }

  @Test
  default void readsOfFollowersSeeWhatAnotherConnectionWrote() throws Exception {
    KvQuery get = new KvQuery.Get(store().key("a"), 0);
    for (int i = 0; i < 20; i++) {
      String value = String.valueOf(i);
      store().put("a", value);
      Found found =
          Connection.found(Connection.await(other().store().ask(get, ReadLevel.FOLLOWER)));
      assertEquals(value, text(found.items().getFirst().value()));
    }
  }

  @Test
  default void scansAreInTheOrderOfBytes() throws Exception {
    store().putAll(NAMES.toArray(String[]::new));
    List<String> ordered = NAMES.stream().sorted().toList();

    assertEquals(ordered, store().names(store().scan(store().range(""), 1_000, false)));
    assertEquals(ordered.reversed(), store().names(store().scan(store().range(""), 1_000, true)));
  }

  @Test
  default void aLimitedScanSaysThatThereIsMore() throws Exception {
    store().putAll("a", "b", "c");

    Found found = store().scan(store().range(""), 2, false);
    assertEquals(List.of("a", "b"), store().names(found));
    assertTrue(found.more());
  }

  @Test
  default void aLimitedScanFromTheEndHasTheLastKeys() throws Exception {
    store().putAll("a", "b", "c");

    Found found = store().scan(store().range(""), 2, true);
    assertEquals(List.of("c", "b"), store().names(found));
    assertTrue(found.more());
  }

  @Test
  default void aCompleteScanReportsNoMoreKeys() throws Exception {
    store().putAll("a", "b");

    assertFalse(store().scan(store().range(""), 2, false).more());
  }

  @Test
  default void pagesFollowEachOther() throws Exception {
    store().putAll("a", "a\0", "a/b", "ab", "b");
    List<String> names = new ArrayList<>();
    KeyRange left = store().range("");
    boolean more = true;
    while (more) {
      Found page = store().scan(left, 2, false);
      names.addAll(store().names(page));
      left = left.after(page.items().getLast().key());
      more = page.more();
    }

    assertEquals(List.of("a", "a\0", "a/b", "ab", "b"), names);
  }

  @Test
  default void aRangeHasItsStartAndNotItsEnd() throws Exception {
    store().putAll("a", "b", "c", "d");

    assertEquals(
        List.of("b", "c"), store().names(new KeyRange(store().key("b"), store().key("d"))));
  }

  @Test
  default void anEmptyRangeHasNoKeys() throws Exception {
    store().putAll("a");

    assertEquals(List.of(), store().names(new KeyRange(store().key("a"), store().key("a"))));
  }

  @Test
  default void aRangeMayHaveNoEnd() throws Exception {
    store().putAll("a", "b", "c");

    assertEquals(
        List.of("b", "c"),
        store().names(store().scan(new KeyRange(store().key("b"), null), 2, false)));
  }

  @Test
  default void theLastKeysOfAllAreFound() throws Exception {
    byte[] last = bytes("\u00ff\u00ff" + store().prefix());
    store().execute(new KvOp.Put(last, bytes("1")));

    Found found = store().scan(KeyRange.ofPrefix(bytes("\u00ff\u00ff")), 1_000, true);
    assertTrue(found.items().stream().anyMatch(item -> Arrays.equals(last, item.key())));
  }

  @Test
  default void anEarlierRevisionIsReadAsItWasOrRefused() throws Throwable {
    long revision = store().put("a", "1").revision();
    store().put("a", "2");

    answeredUnlessExternal(
        store().store().ask(new KvQuery.Get(store().key("a"), revision), ReadLevel.LINEARIZABLE),
        answer -> {
          assertEquals("1", text(Connection.found(answer).items().getFirst().value()));
        });
  }

  @Test
  default void aFutureRevisionCannotBeRead() throws Throwable {
    long revision = store().put("a", "1").revision();

    answeredOrRefused(
        store()
            .store()
            .ask(
                new KvQuery.Get(store().key("a"), revision + 1_000_000_000),
                ReadLevel.LINEARIZABLE),
        answer ->
            assertEquals(
                KvFailure.FUTURE_REVISION, assertInstanceOf(Failed.class, answer).failure()));
  }

  @Test
  default void aCompactedRevisionIsNotRead() throws Throwable {
    long old = store().put("a", "1").revision();
    long latest = store().put("a", "2").revision();

    answeredUnlessExternal(
        store().store().execute(new KvMutation.Compact(latest)),
        compacted -> {
          assertInstanceOf(KvAnswer.Compacted.class, compacted);
          KvAnswer answer = store().ask(new KvQuery.Get(store().key("a"), old));
          assertEquals(KvFailure.COMPACTED, assertInstanceOf(Failed.class, answer).failure());
        });
  }

  @Test
  default void aScanIsAtomic() throws Exception {
    Set<Long> seen = ConcurrentHashMap.newKeySet();
    List<KvOp> both = List.of(store().putting("a", ""), store().putting("b", ""));
    AtomicBoolean over = new AtomicBoolean();

    Parallel.run(
        2,
        thread -> {
          try {
            while (!over.get() && seen.size() < 20) {
              if (thread == 0) {
                other().decide(List.of(), both, List.of());
                continue;
              }
              List<KvItem> items = scanUnlessTooBusy();
              if (!items.isEmpty()) {
                assertEquals(2, items.size());
                assertEquals(items.getFirst().revision(), items.getLast().revision());
                seen.add(items.getFirst().revision());
              }
            }
          } finally {
            over.set(true);
          }
        });
  }

  /// ZooKeeper has no history, so it refuses a scan whose keys keep changing.
  private List<KvItem> scanUnlessTooBusy() throws Exception {
    try {
      return store().scan(store().range(""), 2, false).items();
    } catch (Exception e) {
      assertEquals(Guarantees.Reads.LINEARIZABLE_AFTER_SYNC, store().store().guarantees().reads());
      assertEquals(ErrorCode.COMPACTED, ErrorCode.of(e));
      return List.of();
    }
  }

  @Test
  default void theKeyThatWasCreatedBeforeIsFound() throws Exception {
    assumeTrue(isBuiltIn(), "only the built-in stores need this query");
    // Create the keys out of alphabetical order.
    long[] created = new long[5];
    String[] names = {"c", "a", "e", "b", "d"};
    for (int i = 0; i < names.length; i++) {
      created[i] = store().put(names[i], "").revision();
    }
    store().put("c", "a later value changes no order");
    store().delete("a");
    store().delete("b");

    assertEquals(List.of(), predecessor(created[0]));
    assertEquals(List.of("c"), predecessor(created[2]));
    assertEquals(List.of("e"), predecessor(created[4]));
  }

  private List<String> predecessor(long revision) throws ExecutionException {
    KvQuery query = new KvQuery.Predecessor(store().range(""), revision);
    return store().names(Connection.found(store().ask(query)));
  }
}
