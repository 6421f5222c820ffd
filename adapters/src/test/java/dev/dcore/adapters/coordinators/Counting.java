package dev.dcore.adapters.coordinators;

import static dev.dcore.adapters.coordinators.Connection.bytes;
import static dev.dcore.adapters.coordinators.Connection.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.WatchNotice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// A counter that several clients increment during faults, while another client watches it.
///
/// The counter often moves between two keys, so both are constantly deleted and recreated. Each
/// increment (a step) also writes a unique trace key. The number of trace keys equals the counter
/// unless a step was lost or executed twice.
final class Counting {
  private static final KeyRange ALL = KeyRange.ofPrefix(bytes("test/"));
  private static final String TRACE = "test/trace/";
  private static final String END = "test/end";
  private static final List<String> PLACES = List.of("test/one/counter", "test/two/counter");

  private final KvStore own;
  private final KvStore.Notices notices;
  private final AtomicLong attempts = new AtomicLong();

  /// The trace keys, grouped by the outcome that was reported to the client.
  private final Set<String> executed = ConcurrentHashMap.newKeySet();

  private final Set<String> refused = ConcurrentHashMap.newKeySet();

  /// The watcher's copy of all keys.
  private final Map<String, String> copy;

  private volatile long watched;
  private long heard;

  Counting(KvStore own) throws Exception {
    this.own = own;
    var _ = own.execute(put(PLACES.getFirst(), "0")).get();
    this.notices = new Connection(own, "").watch(ALL, 0);
    this.copy = read();
  }

  int steps() {
    return executed.size();
  }

  /// The revision of the watcher's last notice.
  long watched() {
    return watched;
  }

  /// Tries to increment the counter.
  Void step(KvStore store) throws Exception {
    String trace = TRACE + attempts.incrementAndGet();
    try {
      List<KvOp> both = PLACES.stream().<KvOp>map(place -> new KvOp.Get(bytes(place))).toList();
      KvItem counter =
          decide(store, new KvMutation.Txn(List.of(), both, List.of())).answers().stream()
              .flatMap(answer -> Connection.found(answer).items().stream())
              .findFirst()
              .orElseThrow();
      (decide(store, adding(counter, trace)).succeeded() ? executed : refused).add(trace);
    } catch (ExecutionException e) {
      if (!assertInstanceOf(KvStoreFailed.class, e.getCause()).indeterminate()) {
        refused.add(trace);
      }
    }
    return null;
  }

  private static KvAnswer.Decided decide(KvStore store, KvMutation.Txn txn)
      throws ExecutionException {
    return new Connection(store, "").execute(KvAnswer.Decided.class, txn);
  }

  private static KvMutation.Txn adding(KvItem counter, String trace) {
    String place = text(counter.key());
    String next = String.valueOf(Long.parseLong(text(counter.value())) + 1);
    KvCompare unchanged =
        new KvCompare(
            counter.key(),
            KvCompare.Target.CREATE_REVISION,
            KvCompare.Relation.EQUAL,
            counter.createRevision(),
            new byte[0]);
    KvCompare value = KvCompare.valueIs(counter.key(), counter.value());
    List<KvOp> steps = new ArrayList<>(List.of(put(trace, next)));
    if (ThreadLocalRandom.current().nextInt(3) == 0) {
      steps.add(KvOp.Delete.of(counter.key()));
      steps.add(put(PLACES.get(1 - PLACES.indexOf(place)), next));
    } else {
      steps.add(put(place, next));
    }
    return new KvMutation.Txn(List.of(unchanged, value), steps, List.of());
  }

  /// Keeps the copy up to date until the `END` key arrives.
  Void watch() throws Exception {
    boolean hearsAll = own.guarantees().watches() == Guarantees.Watches.EVERY_CHANGE;
    while (!copy.containsKey(END)) {
      for (WatchNotice notice : notices.next().get()) {
        assertTrue(notice.revision() >= watched, "notices are in order");
        watched = notice.revision();
        switch (notice) {
          case WatchNotice.Events(long _, List<KvEvent> events) ->
              events.forEach(event -> hear(event, hearsAll));
          case WatchNotice.Resync _ -> {
            assertFalse(hearsAll, "only what it had heard was compacted");
            Map<String, String> now = read();
            copy.clear();
            copy.putAll(now);
          }
        }
      }
    }
    notices.end();
    return null;
  }

  private void hear(KvEvent event, boolean hearsAll) {
    String key = text(event.item().key());
    if (event.deleted()) {
      copy.remove(key);
      return;
    }
    String value = text(event.item().value());
    copy.put(key, value);
    if (hearsAll && key.startsWith(TRACE)) {
      assertEquals(++heard, Long.parseLong(value), "each step is told once, in order");
    }
  }

  /// Checks the counter, the traces and the watcher's copy. Call it after the clients have stopped.
  void assertWhole(Future<?> watcher) throws Exception {
    var _ = Recovery.awaitWrite(own, put(END, ""));
    watcher.get(1, TimeUnit.MINUTES);
    Map<String, String> end = read();
    long counter =
        PLACES.stream().filter(end::containsKey).map(end::get).mapToLong(Long::parseLong).sum();
    Set<String> traces = new TreeSet<>(end.keySet());
    traces.removeIf(key -> !key.startsWith(TRACE));

    assertTrue(traces.containsAll(executed), "no step is lost");
    assertTrue(Collections.disjoint(traces, refused), "no step is executed that failed");
    assertEquals(traces.size(), counter, "no step is executed twice");
    assertEquals(end, copy);
  }

  private Map<String, String> read() throws Exception {
    Map<String, String> all = new TreeMap<>();
    KeyRange left = ALL;
    while (true) {
      try {
        KvAnswer.Found page = new Connection(own, "").scan(left, 1_000, false);
        page.items().forEach(item -> all.put(text(item.key()), text(item.value())));
        if (!page.more()) {
          return all;
        }
        left = left.after(page.items().getLast().key());
      } catch (ExecutionException e) {
        assertInstanceOf(KvStoreFailed.class, e.getCause());
      }
    }
  }

  private static KvOp.Put put(String key, String value) {
    return new KvOp.Put(bytes(key), bytes(value));
  }
}
