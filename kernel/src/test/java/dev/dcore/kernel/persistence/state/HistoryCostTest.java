package dev.dcore.kernel.persistence.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.storage.JournalRule;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Checks the cost of reading history, measured in backend searches and cursor steps.
class HistoryCostTest {
  private static final int KEYS = 20_000;
  private static final int MISSED = 100;
  private static final KeyRange ALL = KeyRange.ofPrefix(Bytes.utf8("k"));
  private static final JournalRule RULE = new JournalRule(ALL.from(), 0, Long.MAX_VALUE, 0);

  private final Counting backend = new Counting();
  private final StateStore store = new StateStore(backend);

  @BeforeEach
  void fill() {
    for (int i = 0; i < KEYS; i++) {
      put(i);
    }
    for (int i = 0; i < MISSED; i++) {
      if (i % 2 == 0) {
        put(i * 100);
      } else {
        apply(new Change.Delete(key(i * 100)));
      }
    }
    backend.reset();
  }

  @Test
  void theCostOfResumingDependsOnTheMissedChanges() {
    ChangePage page = store.latest().changesAfter(ALL, KEYS, 1_000, 1 << 20);

    assertEquals(MISSED, page.changes().size());
    assertTrue(backend.searches + backend.steps < 3 * MISSED, backend.toString());
  }

  @Test
  void aQuietKeyResumesWithoutReadingTheChangesOfOthers() {
    ChangePage page = store.latest().changesAfter(KeyRange.ofPrefix(key(1)), 5, 10, 1 << 20);

    assertEquals(new ChangePage(List.of(), store.position()), page);
    assertTrue(backend.searches + backend.steps < 10, backend.toString());
  }

  @Test
  void aPastRangeSearchesOnlyForTheKeysThatChanged() {
    assertEquals(KEYS, store.latest().list(ALL, KEYS + 1, Order.ASCENDING, KEYS).size());

    assertTrue(backend.searches < 3 * MISSED, backend.toString());
    assertTrue(backend.steps < KEYS + 3 * MISSED, backend.toString());
  }

  @Test
  void anOldVersionOfAHotKeyIsAFewSearchesAway() {
    for (int i = 0; i < 1_000; i++) {
      put(1);
    }
    for (long at = store.position() - 999; at < store.position(); at += 7) {
      backend.reset();
      assertEquals(at, store.latest().get(key(1), at).position());
      assertTrue(backend.searches <= Journal.STRIDE + 2, backend.toString());
    }
  }

  private void put(int number) {
    apply(new Change.Put(key(number), new byte[1], StateStore.NEVER));
  }

  private void apply(Change change) {
    var _ = store.apply(new StateBatch(store.position() + 1, 0, 0, List.of(change)), RULE);
  }

  private static byte[] key(int number) {
    return Bytes.joined(ALL.from(), Bytes.ofLong(number));
  }

  private static final class Counting implements OrderedBytes {
    private final MemoryBytes bytes = new MemoryBytes();
    private int searches;
    private int steps;

    void reset() {
      searches = 0;
      steps = 0;
    }

    @Override
    public byte[] get(byte[] key) {
      searches++;
      return bytes.get(key);
    }

    @Override
    public Cursor cursor(byte[] from, byte[] to, Order order) {
      searches++;
      Cursor cursor = bytes.cursor(from, to, order);
      return new Cursor() {
        @Override
        public boolean next() {
          steps++;
          return cursor.next();
        }

        @Override
        public byte[] key() {
          return cursor.key();
        }

        @Override
        public byte[] value() {
          return cursor.value();
        }

        @Override
        public void close() {
          cursor.close();
        }
      };
    }

    @Override
    public void write(ByteWrites writes) {
      bytes.write(writes);
    }

    @Override
    public OrderedView snapshot() {
      return bytes.snapshot();
    }

    @Override
    public void flush() {}

    @Override
    public void clear() {
      bytes.clear();
    }

    @Override
    public void close() {
      bytes.close();
    }

    @Override
    public String toString() {
      return searches + " searches and " + steps + " steps";
    }
  }
}
