package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.base.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A node of a [CopyOnWriteTree]. Frozen once the tree's edit is another than the node's.
///
/// Keys of one node are much alike, and each is an array somewhere in memory. So a node has of each
/// the seven bytes after the common prefix, in one array of numbers in which a search finds its
/// way, and looks at a key itself only where those are equal and more follow (after the "poor man's
/// normalized keys" of Graefe and Larson, "B-tree indexes and CPU caches", ICDE 2001).
abstract sealed class TreeNode {
  /// Keys of a leaf, or children: a copy for a snapshot moves a kilobyte, and a million keys are
  /// four levels deep.
  static final int SIZE_MAX = 64;

  /// Below that a node is brought together with its neighbour.
  static final int SIZE_MIN = SIZE_MAX / 4;

  /// Up to that, neighbours become one node; it has room to grow and needs not be split again soon.
  private static final int MERGED_MAX = SIZE_MAX * 3 / 4;

  private static final int SIZE_FIRST = 8;
  private static final int HEAD_BYTES = 7;

  final long edit;
  int size;
  byte[][] keys;

  /// Of each key the bytes after [#shared] and how many they are, as a number whose order is
  /// theirs.
  long[] heads;

  /// The common prefix of all keys, or a beginning of it.
  byte[] shared;

  /// @param keys in order; heads are taken of those that are in use
  TreeNode(long edit, byte[][] keys, int size) {
    this(edit, keys, size, new long[keys.length], new byte[0]);
    takeHeads();
  }

  private TreeNode(long edit, byte[][] keys, int size, long[] heads, byte[] shared) {
    this.edit = edit;
    this.keys = keys;
    this.size = size;
    this.heads = heads;
    this.shared = shared;
  }

  /// The leaf in which the key is, if it is there.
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
    return at < 0 ? null : leaf.values[at];
  }

  /// This node, or a copy when it is of another edit.
  abstract TreeNode owned(long edit);

  /// @return whether the key was there
  abstract boolean remove(byte[] key, long edit);

  /// Moves the upper half into a new node.
  abstract TreeNode split(long edit);

  /// The smallest key below.
  abstract byte[] firstKey();

  /// The place of the first key that is in use.
  abstract int lowest();

  boolean full() {
    return size == SIZE_MAX;
  }

  static int grown(int capacity) {
    return Math.min(SIZE_MAX, capacity * 2);
  }

  /// @return the place of the key, or `-1 - place` where it would go
  final int search(byte[] key) {
    int low = lowest();
    int high = size - 1;
    int side = side(key);
    if (side != 0) {
      return -1 - (side < 0 ? low : size);
    }
    long head = head(key, shared.length);
    // The processor fetches all of them at once; by halves it would wait for each.
    while (low <= high && heads[low] < head) {
      low++;
    }
    for (int middle = low; low <= high; middle = (low + high) >>> 1) {
      int order = heads[middle] == head ? afterHeads(middle, key) : 1;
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

  /// @return 0 for a key that begins with [#shared], else whether it is before or after all those
  private int side(byte[] key) {
    byte[] prefix = shared;
    int length = Math.min(key.length, prefix.length);
    int at = 0;
    // Prefixes are short, so this is faster than the checks and the call of the JDK's comparison.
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

  /// Compares the key at a place with one whose head is equal.
  private int afterHeads(int at, byte[] key) {
    int from = shared.length + HEAD_BYTES;
    return key.length <= from
        ? 0
        : Arrays.compareUnsigned(keys[at], from, keys[at].length, key, from, key.length);
  }

  /// Seven bytes, filled up with zeros, and then their number: 8 when more follow.
  private static long head(byte[] key, int from) {
    int left = key.length - from;
    if (left > HEAD_BYTES) {
      return ((Bytes.getLong(key, from) & ~0xFFL) | Long.BYTES) ^ Long.MIN_VALUE;
    }
    if (left == 0) {
      return Long.MIN_VALUE;
    }
    long last = key.length >= Long.BYTES ? Bytes.getLong(key, key.length - Long.BYTES) : whole(key);
    return ((last << ((Long.BYTES - left) * Byte.SIZE)) | left) ^ Long.MIN_VALUE;
  }

  /// A key of less than eight bytes, as a number.
  private static long whole(byte[] key) {
    long number = 0;
    for (byte each : key) {
      number = number << Byte.SIZE | (each & 0xFF);
    }
    return number;
  }

  /// Since keys are in order, all share what the first and the last one do.
  final void takeHeads() {
    int low = lowest();
    if (size <= low) {
      shared = new byte[0];
      return;
    }
    int same = Arrays.mismatch(keys[low], keys[size - 1]);
    int length = same < 0 ? Math.max(0, keys[low].length - HEAD_BYTES) : same;
    shared = Arrays.copyOf(keys[low], length);
    for (int at = low; at < size; at++) {
      heads[at] = head(keys[at], length);
    }
  }

  /// Makes room at a place, in an array that may have to grow.
  static <T> T[] spread(T[] all, int size, int at) {
    T[] spread = size == all.length ? Arrays.copyOf(all, grown(size)) : all;
    if (at < size) {
      System.arraycopy(all, at, spread, at + 1, size - at);
    }
    return spread;
  }

  final void insertKey(int at, byte[] key) {
    keys = spread(keys, size, at);
    if (size == heads.length) {
      heads = Arrays.copyOf(heads, grown(size));
    }
    System.arraycopy(heads, at, heads, at + 1, size - at);
    keys[at] = key;
    size++;
    if (size > lowest() + 1 && side(key) == 0) {
      heads[at] = head(key, shared.length);
    } else {
      takeHeads();
    }
  }

  final void removeKey(int at) {
    System.arraycopy(keys, at + 1, keys, at, size - at - 1);
    System.arraycopy(heads, at + 1, heads, at, size - at - 1);
    truncateKeys(size - 1);
  }

  final void truncateKeys(int smaller) {
    clear(keys, smaller);
    size = smaller;
  }

  @SuppressWarnings("NullAway") // what is after the size is not read
  final void clear(Object[] all, int from) {
    Arrays.fill(all, from, size, null);
  }

  /// A part of an array, with room to grow.
  static <T> T[] part(T[] all, int from, int to) {
    int capacity = Math.min(SIZE_MAX, Math.max(SIZE_FIRST, (to - from) * 3 / 2));
    return Arrays.copyOf(Arrays.copyOfRange(all, from, to), capacity);
  }

  /// What is in use of both, one after the other.
  static <T> T[] joined(T[] left, int leftSize, T[] right, int rightSize) {
    T[] both = Arrays.copyOf(left, leftSize + rightSize);
    System.arraycopy(right, 0, both, leftSize, rightSize);
    return both;
  }

  /// The lowest level: keys and values.
  static final class Leaf extends TreeNode {
    byte[][] values;

    Leaf(long edit) {
      this(edit, new byte[SIZE_FIRST][], new byte[SIZE_FIRST][], 0);
    }

    private Leaf(long edit, byte[][] keys, byte[][] values, int size) {
      super(edit, keys, size);
      this.values = values;
    }

    private Leaf(long edit, Leaf of) {
      super(edit, of.keys.clone(), of.size, of.heads.clone(), of.shared);
      this.values = of.values.clone();
    }

    @Override
    int lowest() {
      return 0;
    }

    @Override
    TreeNode owned(long edit) {
      return this.edit == edit ? this : new Leaf(edit, this);
    }

    void put(byte[] key, byte[] value) {
      int at = search(key);
      if (at >= 0) {
        values[at] = value;
        return;
      }
      insert(-1 - at, key, value);
    }

    /// Whether there is room for the key, and it follows all that are here.
    boolean takesAtEnd(byte[] key) {
      return size > 0 && !full() && Arrays.compareUnsigned(keys[size - 1], key) < 0;
    }

    void insert(int at, byte[] key, byte[] value) {
      values = spread(values, size, at);
      values[at] = value;
      insertKey(at, key);
    }

    @Override
    boolean remove(byte[] key, long edit) {
      int at = search(key);
      if (at < 0) {
        return false;
      }
      removeAt(at);
      return true;
    }

    void removeAt(int at) {
      System.arraycopy(values, at + 1, values, at, size - at - 1);
      clear(values, size - 1);
      removeKey(at);
    }

    @Override
    Leaf split(long edit) {
      int half = size / 2;
      Leaf upper = new Leaf(edit, part(keys, half, size), part(values, half, size), size - half);
      clear(values, half);
      truncateKeys(half);
      takeHeads();
      return upper;
    }

    @Override
    byte[] firstKey() {
      return keys[0];
    }

    /// Both, one after the other; may have more than a node holds.
    static Leaf joined(long edit, Leaf left, Leaf right) {
      return new Leaf(
          edit,
          joined(left.keys, left.size, right.keys, right.size),
          joined(left.values, left.size, right.values, right.size),
          left.size + right.size);
    }
  }

  /// Children, and between two of them the smallest key of the right one when they were parted.
  static final class Inner extends TreeNode {
    TreeNode[] children;

    Inner(long edit, TreeNode left, TreeNode right) {
      this(edit, keysOf(right), new TreeNode[SIZE_FIRST], 2);
      children[0] = left;
      children[1] = right;
    }

    private static byte[][] keysOf(TreeNode right) {
      byte[][] keys = new byte[SIZE_FIRST][];
      keys[1] = right.firstKey();
      return keys;
    }

    /// @param keys of each child; the first one's is not used
    private Inner(long edit, byte[][] keys, TreeNode[] children, int size) {
      super(edit, keys, size);
      this.children = children;
    }

    private Inner(long edit, Inner of) {
      super(edit, of.keys.clone(), of.size, of.heads.clone(), of.shared);
      this.children = of.children.clone();
    }

    @Override
    int lowest() {
      return 1;
    }

    /// The child below which the key is, if it is there.
    int find(byte[] key) {
      int at = search(key);
      return at >= 0 ? at : -2 - at;
    }

    @Override
    TreeNode owned(long edit) {
      return this.edit == edit ? this : new Inner(edit, this);
    }

    /// The child for a key, owned and not full.
    TreeNode childWithRoom(byte[] key, long edit) {
      int at = find(key);
      TreeNode child = own(at, edit);
      if (!child.full()) {
        return child;
      }
      TreeNode upper = child.split(edit);
      children = spread(children, size, at + 1);
      children[at + 1] = upper;
      insertKey(at + 1, upper.firstKey());
      return Arrays.compareUnsigned(keys[at + 1], key) <= 0 ? upper : child;
    }

    @Override
    boolean remove(byte[] key, long edit) {
      int at = find(key);
      TreeNode child = own(at, edit);
      if (!child.remove(key, edit)) {
        return false;
      }
      if (child.size < SIZE_MIN && size > 1) {
        balance(Math.max(0, at - 1), edit);
      }
      return true;
    }

    @Override
    Inner split(long edit) {
      int half = size / 2;
      Inner upper =
          new Inner(edit, part(keys, half, size), part(children, half, size), size - half);
      clear(children, half);
      truncateKeys(half);
      takeHeads();
      return upper;
    }

    @Override
    byte[] firstKey() {
      return children[0].firstKey();
    }

    private TreeNode own(int at, long edit) {
      TreeNode child = children[at].owned(edit);
      children[at] = child;
      return child;
    }

    /// Makes one node of two neighbours, or two of about one size.
    private void balance(int left, long edit) {
      TreeNode both = joined(edit, children[left], children[left + 1], keys[left + 1]);
      children[left] = both;
      if (both.size <= MERGED_MAX) {
        System.arraycopy(children, left + 2, children, left + 1, size - left - 2);
        clear(children, size - 1);
        removeKey(left + 1);
      } else {
        keys[left + 1] = both.keys[both.size / 2];
        children[left + 1] = both.split(edit);
        takeHeads();
      }
    }

    private static TreeNode joined(long edit, TreeNode left, TreeNode right, byte[] parting) {
      if (left instanceof Leaf a && right instanceof Leaf b) {
        return Leaf.joined(edit, a, b);
      }
      Inner a = (Inner) left;
      Inner b = (Inner) right;
      byte[][] keys = joined(a.keys, a.size, b.keys, b.size);
      keys[a.size] = parting;
      return new Inner(edit, keys, joined(a.children, a.size, b.children, b.size), a.size + b.size);
    }
  }
}
