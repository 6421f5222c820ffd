package dev.dcore.kernel.persistence.state;

import java.util.Arrays;

/// An immutable leaf of a [CopyOnWriteTree] that stores all its keys and values in one array. The
/// records of a queue such as the [Journal] survive several garbage collections, and the collector
/// copies one large array much faster than many small ones.
///
/// A read copies out its key or value. Any write other than removing the first key unpacks the
/// leaf.
///
/// ```text
/// bytes     | key 0 | value 0 | key 1 | value 1 | ...
/// offsets   0       1         2       3         4
/// ```
final class PackedLeaf extends TreeNode.Leaf {
  /// Maximum size of a packed leaf. A larger leaf already consists of large arrays, so packing it
  /// would cost more than it saves.
  private static final int BYTES_MAX = 128 << 10;

  /// Other tree nodes speed up searches with an abbreviated key, called a *head*. A packed leaf
  /// compares whole keys, so it passes this dummy value instead.
  private static final long NO_HEAD = 0;

  private final byte[] bytes;
  private final int[] offsets;

  /// The number of records at the start of the arrays that have been removed.
  private final int removed;

  private PackedLeaf(byte[] bytes, int[] offsets, int removed) {
    super(offsets.length / 2 - removed);
    this.bytes = bytes;
    this.offsets = offsets;
    this.removed = removed;
  }

  /// Returns a packed copy of the leaf, or the leaf itself if it is too large.
  static TreeNode.Leaf of(TreeNode.Leaf leaf) {
    long length = 0;
    for (int at = 0; at < leaf.size; at++) {
      length += (long) leaf.keys[at].length + leaf.values[at].length;
    }
    if (length > BYTES_MAX) {
      return leaf;
    }
    byte[] bytes = new byte[(int) length];
    int[] offsets = new int[2 * leaf.size + 1];
    for (int part = 0; part < 2 * leaf.size; part++) {
      byte[] next = part % 2 == 0 ? leaf.keys[part / 2] : leaf.values[part / 2];
      System.arraycopy(next, 0, bytes, offsets[part], next.length);
      offsets[part + 1] = offsets[part] + next.length;
    }
    return new PackedLeaf(bytes, offsets, 0);
  }

  boolean beginsWith(byte[] key) {
    return compare(0, key, NO_HEAD) == 0;
  }

  PackedLeaf withoutFirst() {
    return new PackedLeaf(bytes, offsets, removed + 1);
  }

  @Override
  int search(byte[] key) {
    return bisect(key, NO_HEAD, 0);
  }

  @Override
  byte[] key(int at) {
    return Arrays.copyOfRange(bytes, offset(at, 0), offset(at, 1));
  }

  @Override
  byte[] value(int at) {
    return Arrays.copyOfRange(bytes, offset(at, 1), offset(at, 2));
  }

  @Override
  int length(int at) {
    return offset(at, 2) - offset(at, 1);
  }

  /// Returns an unpacked, modifiable copy that belongs to the tree's current generation, `edit`.
  @Override
  TreeNode.Leaf writable(long edit) {
    byte[][] allKeys = new byte[size][];
    byte[][] allValues = new byte[size][];
    Arrays.setAll(allKeys, this::key);
    Arrays.setAll(allValues, this::value);
    return new TreeNode.Leaf(edit, allKeys, allValues, size);
  }

  @Override
  int compare(int at, byte[] key, long head) {
    return Arrays.compareUnsigned(bytes, offset(at, 0), offset(at, 1), key, 0, key.length);
  }

  /// Returns an offset in `bytes` for the record at index `at`.
  ///
  /// @param part 0 for the start of the key, 1 for the start of the value, or 2 for the end of the
  ///   value
  private int offset(int at, int part) {
    return offsets[2 * (removed + at) + part];
  }
}
