package dev.dcore.checks.guides;

import dev.dcore.node.KeptLease;
import dev.dcore.node.KeyChange;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.Watch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Reads and watches see every acknowledged write, a compare-and-set loses none, and a lease's keys
/// end with it.
final class Colors implements Guide {
  private static final String PREFIX = "color/";
  private static final String CHAIN = "chain";

  private final Model model;
  private final Ledger writes;
  private final Ledger swaps;

  Colors(Model model) {
    this.model = model;
    writes = model.ledger("write");
    swaps = model.ledger("compare-and-set");
  }

  @Override
  public Program start(Reader reader) throws Exception {
    TextKeyValues store = reader.dcore().keyValues();
    var _ = store.putIfAbsent(CHAIN, "");
    Watch<KeyChange> watch = store.watch(PREFIX);
    Map<String, String> mirror = new TreeMap<>();
    return new Program(
        () -> {
          follow(watch, mirror);
          writes.record(id -> store.put(PREFIX + id, id));
          var _ = writes.read(() -> List.copyOf(store.list(PREFIX).values()));
          swap(store);
          try (KeptLease lease = store.lease(Duration.ofSeconds(10))) {
            store.put("workers/" + reader.name(), "10.0.0.7", lease);
            model.work();
          }
        },
        () -> {
          Map<String, String> stored = store.list(PREFIX);
          follow(watch, mirror);
          writes.awaitAll(stored.values());
          Unmet.unless(mirror.equals(stored), "the watch differs from the store");
          Unmet.unless(store.list("workers/").isEmpty(), "a key outlives its lease");
          var _ = swaps.readText(() -> store.get(CHAIN).orElse(""));
        });
  }

  private void swap(TextKeyValues store) throws Exception {
    String old = swaps.readText(() -> store.get(CHAIN).orElse(""));
    swaps.record(
        id -> Unmet.unless(store.compareAndSet(CHAIN, old, old + id + " ").set(), "a swap loses"));
  }

  @SuppressWarnings("AssignmentExpression") // The usual form of a loop that reads.
  private static void follow(Watch<KeyChange> watch, Map<String, String> mirror)
      throws InterruptedException {
    for (Optional<KeyChange> next; (next = watch.next(Duration.ofMillis(10))).isPresent(); ) {
      switch (next.get()) {
        case KeyChange.Snapshot(var keys) -> {
          mirror.clear();
          mirror.putAll(keys);
        }
        case KeyChange.Put(String key, String value, long _) -> mirror.put(key, value);
        case KeyChange.Deleted(String key, long _) -> mirror.remove(key);
      }
    }
  }
}
