package dev.dcore.node.internal.store;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.coordinators.MemoryStore;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyChange;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.Watch;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class TextWatchTest {
  private final Disturbed store = new Disturbed();
  private final TextKeyValues keys =
      new Utf8KeyValues(
          new StoredKeyValues(store, Scheduler.SYSTEM),
          new RenewedLeases(Scheduler.SYSTEM),
          null,
          () -> false);

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aSnapshotComesFirstAndThenEachChangeOfThePrefix() throws Exception {
    keys.put("a/1", "old");
    try (Watch<KeyChange> watch = keys.watch("a/")) {
      put("b", "elsewhere");
      long put = put("a/grün", "süß");
      long deleted = keys.bytes().delete(Bytes.utf8("a/1")).join().revision();
      assertEquals(snapshot(Map.of("a/1", "old")), watch.poll(PATIENCE));
      assertEquals(new KeyChange.Put("a/grün", "süß", put), watch.poll(PATIENCE));
      assertEquals(new KeyChange.Deleted("a/1", deleted), watch.poll(PATIENCE));
      assertNull(watch.poll(Duration.ZERO));
    }
  }

  @Test
  void thePagesOfASnapshotAndOfAListAreOfOneRevision() throws Exception {
    Map<String, String> expected = putTwoPages();
    store.beforeReads.add(() -> {});
    store.beforeReads.add(() -> put("k2000", "new"));
    try (Watch<KeyChange> watch = keys.watch("k")) {
      long last = put("other", "") - 1;
      assertEquals(snapshot(expected), watch.poll(PATIENCE));
      assertEquals(new KeyChange.Put("k2000", "new", last), watch.poll(PATIENCE));
    }

    expected.put("k2000", "new");
    store.beforeReads.add(() -> {});
    store.beforeReads.add(() -> put("k2000", "newer"));
    assertEquals(expected, keys.list("k"));
  }

  @Test
  void aListFailsAndAWatchKeepsTryingWhileTheHistoryIsTooShort() throws Exception {
    Map<String, String> expected = putTwoPages();
    compactBetweenPages(3);
    assertEquals(ErrorCode.COMPACTED, assertThrows(GroupFailed.class, () -> keys.list("k")).code());

    try (Watch<KeyChange> watch = keys.watch("k")) {
      assertEquals(snapshot(expected), watch.poll(PATIENCE));
      compactBetweenPages(4);
      store.losesNotices = true;
      put("k2000", "new");
      expected.put("k2000", "new");
      assertEquals(snapshot(expected), watch.poll(PATIENCE));
    }
  }

  private void compactBetweenPages(int attempts) {
    for (int attempt = 0; attempt < attempts; attempt++) {
      store.beforeReads.add(() -> {});
      store.beforeReads.add(() -> keys.bytes().compact(put("other", "")).join());
    }
  }

  @Test
  void lostChangesBecomeASnapshotAlsoWhenTheFirstReadOfItFails() throws Exception {
    try (Watch<KeyChange> watch = keys.watch("a")) {
      assertEquals(snapshot(Map.of()), watch.poll(PATIENCE));
      store.losesNotices = true;
      store.failures.add(ErrorCode.UNAVAILABLE);
      put("a", "1");
      assertEquals(snapshot(Map.of("a", "1")), watch.poll(PATIENCE));
      store.losesNotices = false;
      long next = put("a", "2");
      assertEquals(new KeyChange.Put("a", "2", next), watch.poll(PATIENCE));
    }
  }

  @Test
  void aBrokenWatchResumesWithASnapshotAndEndsWithItsStore() throws Exception {
    try (Watch<KeyChange> watch = keys.watch("a")) {
      assertEquals(snapshot(Map.of()), watch.poll(PATIENCE));
      store.brokenWatches.addAll(List.of(ErrorCode.INDETERMINATE, ErrorCode.UNAVAILABLE));
      put("a", "1");
      assertEquals(snapshot(Map.of("a", "1")), watch.poll(PATIENCE));
      long next = put("a", "2");
      assertEquals(new KeyChange.Put("a", "2", next), watch.poll(PATIENCE));

      store.close();
      assertNull(watch.poll(PATIENCE));
      assertTrue(watch.isClosed());
    }
  }

  @Test
  void aWatchThatMayNotReadTheKeysFailsOrEnds() throws Exception {
    store.failures.add(ErrorCode.PERMISSION_DENIED);
    assertEquals(
        ErrorCode.PERMISSION_DENIED, assertThrows(GroupFailed.class, () -> keys.watch("a")).code());
    try (Watch<KeyChange> watch = keys.watch("a")) {
      assertEquals(snapshot(Map.of()), watch.poll(PATIENCE));
      store.losesNotices = true;
      store.failures.add(ErrorCode.PERMISSION_DENIED);
      put("a", "1");
      assertNull(watch.poll(PATIENCE));
      assertTrue(watch.isClosed());
    }
  }

  private Map<String, String> putTwoPages() {
    Map<String, String> all = new TreeMap<>();
    for (int i = 1_000; i <= 2_000; i++) {
      all.put("k" + i, "old");
      put("k" + i, "old");
    }
    return all;
  }

  /// @return the revision
  private long put(String key, String value) {
    return keys.bytes().put(Bytes.utf8(key), Bytes.utf8(value)).join().revision();
  }

  private static KeyChange snapshot(Map<String, String> all) {
    return new KeyChange.Snapshot(new TreeMap<>(all));
  }

  /// An in-memory store that lets a test inject faults into reads and watches.
  private static final class Disturbed implements KvStore {
    final Queue<Runnable> beforeReads = new ConcurrentLinkedQueue<>();
    final Queue<ErrorCode> failures = new ConcurrentLinkedQueue<>();
    final Queue<ErrorCode> brokenWatches = new ConcurrentLinkedQueue<>();
    volatile boolean losesNotices;
    private final MemoryStore memory = new MemoryStore();

    @Override
    public Guarantees guarantees() {
      return memory.guarantees();
    }

    @Override
    public CompletableFuture<KvAnswer> execute(KvMutation command) {
      return memory.execute(command);
    }

    @Override
    public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
      if (!beforeReads.isEmpty()) {
        beforeReads.remove().run();
      }
      return failures.isEmpty()
          ? memory.ask(query, level)
          : CompletableFuture.failedFuture(new KvStoreFailed(failures.remove(), "refused"));
    }

    @Override
    public CompletableFuture<KvAnswer> keepAlive(long lease) {
      return memory.keepAlive(lease);
    }

    @Override
    public CompletableFuture<Notices> watch(KvWatch watch) {
      return brokenWatches.isEmpty() ? memory.watch(watch).thenApply(Lossy::new) : broken();
    }

    private <T> CompletableFuture<T> broken() {
      return CompletableFuture.failedFuture(new KvStoreFailed(brokenWatches.remove(), "gone"));
    }

    @Override
    public void close() {
      memory.close();
    }

    private final class Lossy implements Notices {
      private final Notices all;

      Lossy(Notices all) {
        this.all = all;
      }

      @Override
      public long position() {
        return all.position();
      }

      @Override
      public CompletableFuture<List<WatchNotice>> next() {
        if (!brokenWatches.isEmpty()) {
          return broken();
        }
        return all.next()
            .thenApply(
                taken ->
                    losesNotices
                        ? List.of(new WatchNotice.Resync(taken.getLast().revision()))
                        : taken);
      }

      @Override
      public void end() {
        all.end();
      }
    }
  }
}
