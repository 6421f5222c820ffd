package dev.dcore.sim.machines;

import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A map from `int` keys to values that are created on first use. It uses open addressing and boxes
/// nothing, because the lookup at a preemption point is the hottest path of a run.
final class IntTable<V> {
  private final IntFunction<V> factory;
  private int[] keys = new int[16];
  private @Nullable Object[] values = new Object[16];
  private int size;

  IntTable(IntFunction<V> factory) {
    this.factory = factory;
  }

  @SuppressWarnings("unchecked") // All values come from the factory.
  V get(int key) {
    Object value = values[slotOf(key)];
    if (value == null) {
      if (2 * ++size > keys.length) {
        grow();
      }
      value = factory.apply(key);
      put(key, value);
    }
    return (V) value;
  }

  private int slotOf(int key) {
    int slot = (key * 0x9e3779b9) >>> Integer.numberOfLeadingZeros(keys.length - 1);
    while (values[slot] != null && keys[slot] != key) {
      slot = (slot + 1) & (keys.length - 1);
    }
    return slot;
  }

  private void put(int key, Object value) {
    int slot = slotOf(key);
    keys[slot] = key;
    values[slot] = value;
  }

  private void grow() {
    int[] oldKeys = keys;
    @Nullable Object[] oldValues = values;
    keys = new int[2 * oldKeys.length];
    values = new Object[keys.length];
    for (int i = 0; i < oldKeys.length; i++) {
      Object value = oldValues[i];
      if (value != null) {
        put(oldKeys[i], value);
      }
    }
  }
}
