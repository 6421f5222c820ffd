package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.annotations.Api;
import java.util.Arrays;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One atomic write batch for a storage backend ([OrderedBytes]). It holds the final value or
/// deletion of each key. The batch is sorted by key, so that a tree-based backend can apply it from
/// left to right.
@Api
public final class ByteWrites {
  /// Maximum number of keys to keep in a sorted array before switching to a tree. Most batches have
  /// only two or three keys.
  private static final int SMALL_BATCH_MAX = 32;

  /// A small batch, as alternating keys and values in key order. A null value is a deletion. Unused
  /// once [#largeBatch] is set.
  private byte[][] smallBatch = new byte[8][];

  private int smallBatchSize;

  /// Holds all changes once the batch has outgrown [#SMALL_BATCH_MAX] keys. Null until then.
  private @Nullable TreeMap<byte[], byte @Nullable []> largeBatch;

  /// Creates an empty batch, which is not thread-safe.
  public ByteWrites() {}

  /// Receives the changes of a batch.
  @FunctionalInterface
  public interface Visitor {
    /// Receives the change of one key.
    ///
    /// @param value the key's new value, or null if the key is deleted
    void change(byte[] key, byte @Nullable [] value);
  }

  /// Compares keys as unsigned bytes. It has a fast path for the first byte, in which most keys of
  /// a batch differ ([StateKeys]).
  private static int compare(byte[] left, byte[] right) {
    return left.length > 0 && right.length > 0 && left[0] != right[0]
        ? Byte.compareUnsigned(left[0], right[0])
        : Arrays.compareUnsigned(left, right);
  }

  /// Sets a key, replacing any earlier change to it in this batch.
  ///
  /// @param value the new value, which must not be modified afterwards. An empty array is a valid
  ///   value, not a deletion
  public void put(byte[] key, byte[] value) {
    set(key, value);
  }

  /// Deletes a key, replacing any earlier change to it in this batch.
  public void remove(byte[] key) {
    set(key, null);
  }

  @SuppressWarnings("NullAway") // the slot of a value may be null
  private void set(byte[] key, byte @Nullable [] value) {
    if (largeBatch == null && smallBatchSize == SMALL_BATCH_MAX) {
      TreeMap<byte[], byte @Nullable []> tree = new TreeMap<>(ByteWrites::compare);
      forEach(tree::put);
      largeBatch = tree;
    }
    if (largeBatch != null) {
      largeBatch.put(key, value);
      return;
    }
    int slot = slotOf(key);
    if (slot < 0) {
      slot = -1 - slot;
      if (2 * smallBatchSize == smallBatch.length) {
        smallBatch = Arrays.copyOf(smallBatch, 2 * SMALL_BATCH_MAX);
      }
      for (int i = 2 * smallBatchSize - 1; i >= slot; i--) {
        smallBatch[i + 2] = smallBatch[i];
      }
      smallBatch[slot] = key;
      smallBatchSize++;
    }
    smallBatch[slot + 1] = value;
  }

  /// Searches [#smallBatch] from the end, because keys mostly come in ascending order.
  ///
  /// @return the key's index, or `-1 - insertionPoint` if it is absent
  private int slotOf(byte[] key) {
    for (int slot = 2 * smallBatchSize - 2; slot >= 0; slot -= 2) {
      int order = compare(smallBatch[slot], key);
      if (order <= 0) {
        return order == 0 ? slot : -1 - (slot + 2);
      }
    }
    return -1;
  }

  /// Returns the number of distinct keys that the batch sets or deletes.
  public int size() {
    return largeBatch == null ? smallBatchSize : largeBatch.size();
  }

  /// Passes the last change of each key to the visitor, in the order of keys.
  public void forEach(Visitor visitor) {
    if (largeBatch != null) {
      largeBatch.forEach(visitor::change);
      return;
    }
    for (int slot = 0; slot < 2 * smallBatchSize; slot += 2) {
      visitor.change(smallBatch[slot], smallBatch[slot + 1]);
    }
  }

  /// Returns whether this batch sets or deletes the key.
  boolean touches(byte[] key) {
    return largeBatch == null ? slotOf(key) >= 0 : largeBatch.containsKey(key);
  }

  /// Returns the new value of a key that this batch touches, or null if it deletes the key.
  byte @Nullable [] valueOf(byte[] key) {
    if (largeBatch != null) {
      return largeBatch.get(key);
    }
    int slot = slotOf(key);
    return slot < 0 ? null : smallBatch[slot + 1];
  }

  /// Removes the key's change from this batch.
  void forget(byte[] key) {
    if (largeBatch != null) {
      largeBatch.remove(key);
      return;
    }
    int slot = slotOf(key);
    if (slot >= 0) {
      smallBatchSize--;
      System.arraycopy(smallBatch, slot + 2, smallBatch, slot, 2 * smallBatchSize - slot);
    }
  }
}
