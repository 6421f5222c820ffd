package dev.dcore.kernel.internal.base;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A set of timers, each identified by a key. They fire in order of their deadlines, and timers
/// with equal deadlines fire in the order in which they were set.
///
/// A node usually has a handful of timers, and a few hundred if half of a cluster fails. So they
/// are kept in unsorted parallel arrays, which are searched linearly. Confined to the node's loop.
///
/// @param <K> the key type, which must have value equality
public final class TimerQueue<K> {
  /// A timer that is due.
  public record Due<K>(K key, long deadlineNanos) {}

  private static final int CAPACITY_MIN = 8;
  private static final int NONE = -1;

  /// The key of each timer. Only the first [#size] elements of this array and the next three are in
  /// use.
  private Object[] keys = new Object[CAPACITY_MIN];

  /// The [#hash] of each key, so that a search usually compares only one key.
  private int[] hashes = new int[CAPACITY_MIN];

  private long[] deadlines = new long[CAPACITY_MIN];
  private long[] sequences = new long[CAPACITY_MIN];

  private int size;
  private long sequence;

  /// The index of the earliest timer, or [#NONE] if the queue is empty.
  private int first = NONE;

  /// The earliest deadline, or `Long.MAX_VALUE`.
  private long firstDeadlineNanos = Long.MAX_VALUE;

  /// Sets the timer for this key, replacing any previous deadline.
  public void set(K key, long deadlineNanos) {
    int hash = hash(key);
    int index = find(key, hash);
    if (index == NONE) {
      index = append(key, hash);
    }
    deadlines[index] = deadlineNanos;
    sequences[index] = sequence++;
    if (index == first) {
      findFirst();
    } else if (deadlineNanos < firstDeadlineNanos) {
      first = index;
      firstDeadlineNanos = deadlineNanos;
    }
  }

  /// Cancels the key's timer, if it has one.
  public void cancel(K key) {
    int index = find(key, hash(key));
    if (index != NONE) {
      remove(index);
    }
  }

  /// Removes and returns the earliest timer if it is due, and otherwise returns null.
  public @Nullable Due<K> poll(long nowNanos) {
    if (first == NONE || firstDeadlineNanos > nowNanos) {
      return null;
    }
    @SuppressWarnings("unchecked") // The array holds only keys of type K.
    Due<K> due = new Due<>((K) keys[first], firstDeadlineNanos);
    remove(first);
    return due;
  }

  /// The next deadline, or `Long.MAX_VALUE` when there is none.
  public long nextDeadlineNanos() {
    return firstDeadlineNanos;
  }

  /// Returns the hash that speeds up the search for a key. It never affects the order of timers.
  /// The class name is included because all records without components have the hash code 0.
  private static int hash(Object key) {
    return 31 * key.getClass().getName().hashCode() + Objects.hashCode(key);
  }

  private int find(K key, int hash) {
    for (int index = 0; index < size; index++) {
      if (hashes[index] == hash && keys[index].equals(key)) {
        return index;
      }
    }
    return NONE;
  }

  private int append(K key, int hash) {
    if (size == keys.length) {
      resize(2 * size);
    }
    keys[size] = key;
    hashes[size] = hash;
    return size++;
  }

  /// Removes a timer, and fills the gap with the last one.
  private void remove(int index) {
    int last = --size;
    keys[index] = keys[last];
    hashes[index] = hashes[last];
    deadlines[index] = deadlines[last];
    sequences[index] = sequences[last];
    Arrays.fill(keys, last, last + 1, null);
    if (index == first) {
      findFirst();
    } else if (last == first) {
      first = index;
    }
    if (size >= CAPACITY_MIN && 4 * size < keys.length) {
      resize(2 * size);
    }
  }

  private void findFirst() {
    first = NONE;
    firstDeadlineNanos = Long.MAX_VALUE;
    for (int index = 0; index < size; index++) {
      if (first == NONE
          || deadlines[index] < firstDeadlineNanos
          || (deadlines[index] == firstDeadlineNanos && sequences[index] < sequences[first])) {
        first = index;
        firstDeadlineNanos = deadlines[index];
      }
    }
  }

  private void resize(int capacity) {
    keys = Arrays.copyOf(keys, capacity);
    hashes = Arrays.copyOf(hashes, capacity);
    deadlines = Arrays.copyOf(deadlines, capacity);
    sequences = Arrays.copyOf(sequences, capacity);
  }
}
