package dev.dcore.kernel.internal.identity;

import dev.dcore.kernel.identity.NodeId;
import org.jspecify.annotations.Nullable;

/// A compact hash map whose keys are node ids. It does not support iteration. A lookup touches two
/// cache lines, compared with three in a `LinkedHashMap`, and no object is allocated per entry.
///
/// It uses open addressing with linear probing. Not thread-safe.
///
/// @param <V> the value type
public final class IdTable<V> {
  private static final int CAPACITY_MIN = 8;

  /// Two elements per slot: the high and the low half of the id. Both are zero if the slot is free.
  private long[] keys = new long[2 * CAPACITY_MIN];

  /// The value in each slot, or null if the slot is free.
  private @Nullable Object[] values = new Object[CAPACITY_MIN];

  private int size;

  public boolean isEmpty() {
    return size == 0;
  }

  public boolean contains(NodeId id) {
    return get(id) != null;
  }

  /// The value of this id, or null.
  public @Nullable V get(NodeId id) {
    return value(find(id));
  }

  /// @return the previous value, or null
  public @Nullable V put(NodeId id, V value) {
    int slot = find(id);
    V old = value(slot);
    set(slot, id.high(), id.low(), value);
    if (old == null) {
      size++;
      // Probe sequences stay short up to a load factor of 3/4.
      if (4 * size > 3 * values.length) {
        resize(2 * values.length);
      }
    }
    return old;
  }

  /// Removes the id if it is present, by backward-shift deletion.
  public void remove(NodeId id) {
    int hole = find(id);
    if (values[hole] == null) {
      return;
    }
    for (int slot = next(hole); values[slot] != null; slot = next(slot)) {
      int home = home(keys[2 * slot], keys[2 * slot + 1]);
      // The entry can move back if the hole lies on its probe sequence, which may wrap around.
      boolean canFillHole =
          hole <= slot ? home <= hole || home > slot : home <= hole && home > slot;
      if (canFillHole) {
        set(hole, keys[2 * slot], keys[2 * slot + 1], values[slot]);
        hole = slot;
      }
    }
    set(hole, 0, 0, null);
    size--;
    if (size == 0 && values.length > CAPACITY_MIN) {
      resize(CAPACITY_MIN);
    }
  }

  /// Returns the slot of this id, or the free slot where it would be inserted.
  private int find(NodeId id) {
    int slot = home(id.high(), id.low());
    while (keys[2 * slot] != id.high() || keys[2 * slot + 1] != id.low()) {
      if (keys[2 * slot] == 0 && keys[2 * slot + 1] == 0 && values[slot] == null) {
        return slot;
      }
      slot = next(slot);
    }
    return slot;
  }

  @SuppressWarnings("unchecked") // The array only holds instances of V.
  private @Nullable V value(int slot) {
    return (V) values[slot];
  }

  private void set(int slot, long high, long low, @Nullable Object value) {
    keys[2 * slot] = high;
    keys[2 * slot + 1] = low;
    values[slot] = value;
  }

  /// Returns the slot that an id hashes to, where its probe sequence starts.
  private int home(long high, long low) {
    return NodeId.hash(high, low) & (values.length - 1);
  }

  private int next(int slot) {
    return (slot + 1) & (values.length - 1);
  }

  private void resize(int capacity) {
    long[] oldKeys = keys;
    @Nullable Object[] oldValues = values;
    keys = new long[2 * capacity];
    values = new Object[capacity];
    for (int old = 0; old < oldValues.length; old++) {
      if (oldValues[old] != null) {
        int slot = home(oldKeys[2 * old], oldKeys[2 * old + 1]);
        while (values[slot] != null) {
          slot = next(slot);
        }
        set(slot, oldKeys[2 * old], oldKeys[2 * old + 1], oldValues[old]);
      }
    }
  }
}
