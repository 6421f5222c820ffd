package dev.dcore.kernel.persistence.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.contracts.StateStoreContract;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LateStateTest extends StateStoreContract {
  @Override
  protected OrderedBytes open() {
    return new MemoryBytes();
  }

  @Override
  protected StateStore store(OrderedBytes empty) {
    return StateStore.late(empty, 'b');
  }

  /// This must hold whenever snapshots are taken, because replicas take them at different times.
  @Test
  void deferringWritesDoesNotChangeASnapshot() {
    Choice draw = Choices.seeded(1, "late").choice("batch");
    StateStore atOnce = new StateStore(new MemoryBytes());
    MemoryBytes backend = new MemoryBytes();
    StateStore late = StateStore.late(backend, 10);
    for (int position = 1; position <= 3_000; position++) {
      StateBatch batch =
          new StateBatch(position, position, Math.max(0, position - 50), changes(draw, position));
      assertEquals(atOnce.apply(batch), late.apply(batch));
      if (draw.below(40) == 0) {
        assertSame(atOnce, late);
        if (draw.chance(0.5)) {
          late = StateStore.late(backend, 10);
        }
      } else if (draw.below(10) == 0) {
        byte[] key = {(byte) draw.below(30)};
        assertEquals(atOnce.latest().has(key), late.latest().has(key));
      } else if (draw.below(10) == 0) {
        KeyRange range = new KeyRange(new byte[0], new byte[] {(byte) draw.below(30)});
        assertEquals(atOnce.latest().count(range), late.latest().count(range));
      }
    }
    assertSame(atOnce, late);
  }

  private static List<Change> changes(Choice draw, long now) {
    List<Change> changes = new ArrayList<>();
    for (int i = draw.below(5); i > 0; i--) {
      byte[] key = {(byte) draw.below(20)};
      long expires = draw.below(4) == 0 ? now + draw.below(30) : StateStore.NEVER;
      changes.add(
          draw.below(3) == 0
              ? new Change.Delete(key)
              : new Change.Put(key, Bytes.utf8("at " + now), expires));
    }
    for (int i = draw.below(4); i > 0; i--) {
      byte[] key = {(byte) (20 + draw.below(6))};
      changes.add(
          draw.below(2) == 0
              ? new Change.Erase(key)
              : new Change.Overwrite(key, Bytes.utf8("" + now)));
    }
    return changes;
  }

  private static void assertSame(StateStore one, StateStore other) {
    try (StateView expected = one.snapshot();
        StateView found = other.snapshot();
        OrderedView.Cursor all = expected.bytes().cursor(new byte[0], null, Order.ASCENDING);
        OrderedView.Cursor its = found.bytes().cursor(new byte[0], null, Order.ASCENDING)) {
      while (all.next()) {
        assertTrue(its.next());
        assertArrayEquals(all.key(), its.key());
        assertArrayEquals(all.value(), its.value());
      }
      assertTrue(!its.next());
    }
  }
}
