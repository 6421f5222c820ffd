package dev.dcore.sim.check.model;

import dev.dcore.kernel.internal.base.Invariant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A growable array with synchronized writes and lock-free reads. To be sure of seeing a row, a
/// reader must learn its index in a thread-safe way, for example from a concurrent map that the
/// writer updates after [#set].
final class Table<T> {
  private volatile @Nullable Object[] rows = new Object[16];

  @SuppressWarnings("unchecked") // Only `set` stores rows.
  @Nullable T find(int index) {
    @Nullable Object[] current = rows;
    return index < current.length ? (T) current[index] : null;
  }

  T get(int index) {
    return Invariant.present(find(index), "the table has no row at this index");
  }

  synchronized void set(int index, T row) {
    @Nullable Object[] current = index < rows.length ? rows : Arrays.copyOf(rows, 2 * index);
    current[index] = row;
    rows = current;
  }
}
