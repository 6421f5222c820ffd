package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.internal.base.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A node of a [CopyOnWriteTree], with its keys in sorted order. An *edit* is a generation number,
/// which advances with each snapshot of the tree. A node may be modified only in the edit that
/// created it. Later edits must copy it, because a snapshot may share it.
///
/// Comparing a key costs a cache miss, because each key is a separate array. So a node also stores
/// the *head* of each key in one array of longs. A head consists of the seven bytes that follow the
/// common prefix of the node's keys. A search reads a full key only when the heads are equal and
/// the key extends beyond its head. These are the "poor man's normalized keys" of Graefe and
/// Larson, "B-tree indexes and CPU caches", ICDE 2001.
abstract sealed class TreeNode {
  /// The fanout. Copying a node moves about a kilobyte, and a million keys need four levels.
  static final int SIZE_MAX = 64;

  /// Minimum number of keys in a node. A smaller node is merged or rebalanced with its neighbour,
  /// except for the first and last leaf of a tree that is used as a queue.
  static final int SIZE_MIN = SIZE_MAX / 4;

  /// Neighbours are merged only up to this size, so that the result is not split again soon.
  private static final int MERGED_MAX = SIZE_MAX * 3 / 4;

  private static final int CAPACITY_INITIAL = 8;
  private static final int HEAD_BYTES = 7;

  /// The edit of a node that is never modified. A tree's edits begin at 1.
  private static final long NO_EDIT = 0;

  private static final byte[][] NO_ARRAYS = {};
  private static final long[] NO_HEADS = {};
  private static final byte[] NO_PREFIX = {};

  final long edit;
  int size;
  byte[][] keys;

  /// The head of each key in use, encoded so that the numbers sort like the keys.
  long[] heads;

  /// A prefix that all keys in use share; not necessarily the longest.
  byte[] commonPrefix;

  /// @param keys sorted; the first `size` slots are occupied
  TreeNode(long edit, byte[][] keys, int size) {
    this(edit, keys, size, new long[keys.length], NO_PREFIX);
    computeHeads();
  }

  private TreeNode(long edit, byte[][] keys, int size, long[] heads, byte[] commonPrefix) {
    this.edit = edit;
    this.keys = keys;
    this.size = size;
    this.heads = heads;
    this.commonPrefix = commonPrefix;
  }

  /// Returns the leaf whose range contains the key.
  final Leaf leafOf(byte[] key) {
    TreeNode node = this;
    while (node instanceof Inner inner) {
      node = inner.children[inner.find(key)];
    }
    return (Leaf) node;
  }

  final byte @Nullable [] get(byte[] key) {
    Leaf leaf = leafOf(key);
    int at = leaf.search(key);
    return at < 0 ? null : leaf.value(at);
  }

  /// Returns a node that the given edit may modify: this node if that edit created it, and
  /// otherwise a copy.
  abstract TreeNode writable(long edit);

  /// Removes a key from this subtree, and returns whether it existed.
  abstract boolean remove(byte[] key, long edit);

  /// Moves the upper half into a new node.
  abstract TreeNode split(long edit);

  /// Returns the smallest key in this subtree.
  abstract byte[] firstKey();

  /// Returns the index of the first key in use: 0 in a leaf, 1 in an inner node.
  abstract int firstIndex();

  boolean full() {
    return size == SIZE_MAX;
  }

  static int nextCapacity(int capacity) {
    return Math.min(SIZE_MAX, capacity * 2);
  }

  /// Returns the key's index, or `-1 - insertionPoint` if it is absent.
  int search(byte[] key) {
    int low = firstIndex();
    int compareToPrefix = compareToPrefix(key);
    if (compareToPrefix != 0) {
      return -1 - (compareToPrefix < 0 ? low : size);
    }
    long head = head(key, commonPrefix.length);
    // A linear scan lets the processor prefetch; a binary search would wait for each load.
    while (low < size && heads[low] < head) {
      low++;
    }
    return bisect(key, head, low);
  }

  /// Like [#search], but only among the keys from index `low` on. The key at `low` is the likeliest
  /// match, and is tried first.
  ///
  /// @param head the key's head; ignored by a [PackedLeaf]
  final int bisect(byte[] key, long head, int low) {
    int high = size - 1;
    for (int middle = low; low <= high; middle = (low + high) >>> 1) {
      int order = compare(middle, key, head);
      if (order == 0) {
        return middle;
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1 - low;
  }

  /// Compares the stored key at index `at` with `key`. The caller guarantees `head <= heads[at]`.
  int compare(int at, byte[] key, long head) {
    return heads[at] == head ? compareSuffixes(at, key) : 1;
  }

  /// Compares a key with the common prefix [#commonPrefix].
  ///
  /// @return 0 if the key begins with the prefix, a negative number if it sorts before all keys
  ///   with that prefix, and a positive number if it sorts after them
  private int compareToPrefix(byte[] key) {
    byte[] prefix = commonPrefix;
    int length = Math.min(key.length, prefix.length);
    int at = 0;
    // Prefixes are short, so this loop beats the bounds checks and call overhead of the JDK's
    // method.
    while (at + Long.BYTES <= length && Bytes.getLong(key, at) == Bytes.getLong(prefix, at)) {
      at += Long.BYTES;
    }
    for (; at < length; at++) {
      if (key[at] != prefix[at]) {
        return Byte.compareUnsigned(key[at], prefix[at]);
      }
    }
    return length - prefix.length;
  }

  /// Compares the key at an index with a key that has the same head.
  private int compareSuffixes(int at, byte[] key) {
    int from = commonPrefix.length + HEAD_BYTES;
    return key.length <= from
        ? 0
        : Arrays.compareUnsigned(keys[at], from, keys[at].length, key, from, key.length);
  }

  /// Encodes a key's head as a long. The upper seven bytes are the key's bytes from index `from`
  /// on, padded with zeros. The lowest byte is the number of those bytes, or 8 if the key continues
  /// beyond them. The sign bit is flipped, so that a signed comparison gives the order of the keys.
  private static long head(byte[] key, int from) {
    int left = key.length - from;
    if (left > HEAD_BYTES) {
      return ((Bytes.getLong(key, from) & ~0xFFL) | Long.BYTES) ^ Long.MIN_VALUE;
    }
    if (left == 0) {
      return Long.MIN_VALUE;
    }
    long last =
        key.length >= Long.BYTES
            ? Bytes.getLong(key, key.length - Long.BYTES)
            : shortKeyToLong(key);
    return ((last << ((Long.BYTES - left) * Byte.SIZE)) | left) ^ Long.MIN_VALUE;
  }

  /// Converts a key of fewer than eight bytes to a number.
  private static long shortKeyToLong(byte[] key) {
    long number = 0;
    for (byte each : key) {
      number = number << Byte.SIZE | (each & 0xFF);
    }
    return number;
  }

  /// Recomputes the prefix and the heads. The keys are sorted, so the common prefix of the first
  /// and the last is common to all.
  final void computeHeads() {
    int low = firstIndex();
    if (size <= low) {
      commonPrefix = NO_PREFIX;
      return;
    }
    int same = Arrays.mismatch(keys[low], keys[size - 1]);
    int length = same < 0 ? Math.max(0, keys[low].length - HEAD_BYTES) : same;
    commonPrefix = Arrays.copyOf(keys[low], length);
    for (int at = low; at < size; at++) {
      heads[at] = head(keys[at], length);
    }
  }

  /// Opens a gap at an index, growing the array if necessary.
  static <T> T[] withGap(T[] array, int size, int at) {
    T[] withGap = size == array.length ? Arrays.copyOf(array, nextCapacity(size)) : array;
    if (at < size) {
      System.arraycopy(array, at, withGap, at + 1, size - at);
    }
    return withGap;
  }

  final void insertKey(int at, byte[] key) {
    keys = withGap(keys, size, at);
    if (size == heads.length) {
      heads = Arrays.copyOf(heads, nextCapacity(size));
    }
    System.arraycopy(heads, at, heads, at + 1, size - at);
    keys[at] = key;
    size++;
    if (size > firstIndex() + 1 && compareToPrefix(key) == 0) {
      heads[at] = head(key, commonPrefix.length);
    } else {
      computeHeads();
    }
  }

  final void removeKey(int at) {
    System.arraycopy(keys, at + 1, keys, at, size - at - 1);
    System.arraycopy(heads, at + 1, heads, at, size - at - 1);
    truncateKeys(size - 1);
  }

  final void truncateKeys(int newSize) {
    clear(keys, newSize);
    size = newSize;
  }

  @SuppressWarnings("NullAway") // slots beyond the size are never read
  final void clear(Object[] array, int from) {
    Arrays.fill(array, from, size, null);
  }

  /// Copies a range of an array, with spare capacity.
  static <T> T[] copyRange(T[] array, int from, int to) {
    int capacity = Math.min(SIZE_MAX, Math.max(CAPACITY_INITIAL, (to - from) * 3 / 2));
    return Arrays.copyOf(Arrays.copyOfRange(array, from, to), capacity);
  }

  /// Concatenates the occupied parts of two arrays.
  static <T> T[] concat(T[] left, int leftSize, T[] right, int rightSize) {
    T[] both = Arrays.copyOf(left, leftSize + rightSize);
    System.arraycopy(right, 0, both, leftSize, rightSize);
    return both;
  }

  /// A leaf, which holds keys and values.
  static sealed class Leaf extends TreeNode permits PackedLeaf {
    byte[][] values;

    Leaf(long edit) {
      this(edit, new byte[CAPACITY_INITIAL][], new byte[CAPACITY_INITIAL][], 0);
    }

    /// For a subclass that stores its keys and values itself.
    Leaf(int size) {
      super(NO_EDIT, NO_ARRAYS, size, NO_HEADS, NO_PREFIX);
      this.values = NO_ARRAYS;
    }

    Leaf(long edit, byte[][] keys, byte[][] values, int size) {
      super(edit, keys, size);
      this.values = values;
    }

    private Leaf(long edit, Leaf original) {
      super(
          edit,
          original.keys.clone(),
          original.size,
          original.heads.clone(),
          original.commonPrefix);
      this.values = original.values.clone();
    }

    @Override
    int firstIndex() {
      return 0;
    }

    @Override
    Leaf writable(long edit) {
      return this.edit == edit ? this : new Leaf(edit, this);
    }

    byte[] key(int at) {
      return keys[at];
    }

    byte[] value(int at) {
      return values[at];
    }

    /// Returns the length of a value.
    int length(int at) {
      return values[at].length;
    }

    void put(byte[] key, byte[] value) {
      int at = search(key);
      if (at >= 0) {
        values[at] = value;
        return;
      }
      insert(-1 - at, key, value);
    }

    /// Returns whether this leaf has keys, and the key sorts after all of them.
    boolean precedes(byte[] key) {
      return size > 0 && Arrays.compareUnsigned(keys[size - 1], key) < 0;
    }

    void insert(int at, byte[] key, byte[] value) {
      values = withGap(values, size, at);
      values[at] = value;
      insertKey(at, key);
    }

    @Override
    boolean remove(byte[] key, long edit) {
      int at = search(key);
      if (at < 0) {
        return false;
      }
      System.arraycopy(values, at + 1, values, at, size - at - 1);
      clear(values, size - 1);
      removeKey(at);
      return true;
    }

    @Override
    Leaf split(long edit) {
      int half = size / 2;
      Leaf upper =
          new Leaf(edit, copyRange(keys, half, size), copyRange(values, half, size), size - half);
      clear(values, half);
      truncateKeys(half);
      computeHeads();
      return upper;
    }

    @Override
    byte[] firstKey() {
      return key(0);
    }

    /// Concatenates two leaves. The result may be oversized, and must then be split.
    static Leaf concat(long edit, Leaf left, Leaf right) {
      return new Leaf(
          edit,
          concat(left.keys, left.size, right.keys, right.size),
          concat(left.values, left.size, right.values, right.size),
          left.size + right.size);
    }
  }

  /// An inner node. For `i > 0`, `keys[i]` is a separator: greater than all keys under the previous
  /// child, and at most the smallest key under child `i`.
  static final class Inner extends TreeNode {
    TreeNode[] children;

    Inner(long edit, TreeNode left, TreeNode right) {
      this(edit, keysOf(right), new TreeNode[CAPACITY_INITIAL], 2);
      children[0] = left;
      children[1] = right;
    }

    private static byte[][] keysOf(TreeNode right) {
      byte[][] keys = new byte[CAPACITY_INITIAL][];
      keys[1] = right.firstKey();
      return keys;
    }

    /// @param keys the separators; index 0 is unused
    private Inner(long edit, byte[][] keys, TreeNode[] children, int size) {
      super(edit, keys, size);
      this.children = children;
    }

    private Inner(long edit, Inner original) {
      super(
          edit,
          original.keys.clone(),
          original.size,
          original.heads.clone(),
          original.commonPrefix);
      this.children = original.children.clone();
    }

    @Override
    int firstIndex() {
      return 1;
    }

    /// Returns the index of the child whose range contains the key.
    int find(byte[] key) {
      int at = search(key);
      return at >= 0 ? at : -2 - at;
    }

    @Override
    TreeNode writable(long edit) {
      return this.edit == edit ? this : new Inner(edit, this);
    }

    /// Returns the child into which a key can be inserted. The child is first copied if it belongs
    /// to an earlier edit, and split if it is full.
    ///
    /// @param packLeaves whether to optimize for appends. If true, appending to a full rightmost
    ///   leaf does not split it. The leaf becomes a compact, read-only [PackedLeaf], and the key
    ///   goes into a new leaf
    TreeNode childWithRoom(byte[] key, long edit, boolean packLeaves) {
      int at = find(key);
      TreeNode child = makeChildWritable(at, edit);
      if (!child.full()) {
        return child;
      }
      if (packLeaves && at == size - 1 && child instanceof Leaf leaf && leaf.precedes(key)) {
        children[at] = PackedLeaf.of(leaf);
        insertChild(at + 1, key, new Leaf(edit));
        return children[at + 1];
      }
      TreeNode upper = child.split(edit);
      insertChild(at + 1, upper.firstKey(), upper);
      return Arrays.compareUnsigned(keys[at + 1], key) <= 0 ? upper : child;
    }

    private void insertChild(int at, byte[] separator, TreeNode child) {
      children = withGap(children, size, at);
      children[at] = child;
      insertKey(at, separator);
    }

    private void removeChild(int at) {
      System.arraycopy(children, at + 1, children, at, size - at - 1);
      clear(children, size - 1);
      removeKey(at);
    }

    @Override
    boolean remove(byte[] key, long edit) {
      int at = find(key);
      if (at == 0 && children[0] instanceof PackedLeaf packed && packed.beginsWith(key)) {
        children[0] = packed.withoutFirst();
      } else if (!makeChildWritable(at, edit).remove(key, edit)) {
        return false;
      }
      // When the tree is used as a queue, keys are removed from the front. Let the first leaf run
      // empty in that case, because rebalancing would unpack each following leaf in turn.
      boolean drains = at == 0 && children[1] instanceof PackedLeaf;
      if (children[at].size == 0) {
        removeChild(at);
      } else if (children[at].size < SIZE_MIN && !drains) {
        balance(Math.max(0, at - 1), edit);
      }
      return true;
    }

    @Override
    Inner split(long edit) {
      int half = size / 2;
      Inner upper =
          new Inner(
              edit, copyRange(keys, half, size), copyRange(children, half, size), size - half);
      clear(children, half);
      truncateKeys(half);
      computeHeads();
      return upper;
    }

    @Override
    byte[] firstKey() {
      return children[0].firstKey();
    }

    private TreeNode makeChildWritable(int at, long edit) {
      TreeNode child = children[at].writable(edit);
      children[at] = child;
      return child;
    }

    /// Merges two neighbouring children, or redistributes their keys evenly.
    private void balance(int left, long edit) {
      TreeNode both = concat(edit, children[left], children[left + 1], keys[left + 1]);
      children[left] = both;
      if (both.size <= MERGED_MAX) {
        removeChild(left + 1);
      } else {
        keys[left + 1] = both.keys[both.size / 2];
        children[left + 1] = both.split(edit);
        computeHeads();
      }
    }

    private static TreeNode concat(long edit, TreeNode left, TreeNode right, byte[] separator) {
      if (left instanceof Leaf a && right instanceof Leaf b) {
        return Leaf.concat(edit, a.writable(edit), b.writable(edit));
      }
      Inner a = (Inner) left;
      Inner b = (Inner) right;
      byte[][] keys = concat(a.keys, a.size, b.keys, b.size);
      keys[a.size] = separator;
      return new Inner(edit, keys, concat(a.children, a.size, b.children, b.size), a.size + b.size);
    }
  }
}
