package dev.dcore.kernel.internal.protocols.crdt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A Merkle-style tree that anti-entropy ([Repair]) uses to find the rows that differ between two
/// replicas. The hash of a row's key is called its *position*. The tree is a 16-way trie over these
/// hashes, and gives the digest of any [Range] of them.
///
/// A range's digest is the XOR of its rows' digests. So a change only needs to update one path from
/// the root, and the digest does not depend on the shape of the tree.
final class DigestTree {
  static final int FANOUT = 16;
  private static final int DIGIT_BITS = 4;

  /// A leaf with more rows than this is split. Its children then have eight rows on average, which
  /// amortizes the overhead per node.
  private static final int LEAF_ROWS_MAX = 128;

  /// An inner node with fewer rows than this is collapsed into a leaf.
  private static final int BRANCH_ROWS_MIN = 32;

  /// All hashes that begin with a given prefix of hexadecimal digits.
  ///
  /// @param path a leading 1 bit, followed by the digits of the prefix
  record Range(long path) {
    static final Range ALL = new Range(1);
    private static final int DEPTH_MAX = 15;

    Range {
      if (path <= 0 || bits(path) % DIGIT_BITS != 0) {
        throw new IllegalArgumentException("invalid hash range");
      }
    }

    private static int bits(long path) {
      return Long.SIZE - 1 - Long.numberOfLeadingZeros(path);
    }

    int depth() {
      return bits(path) / DIGIT_BITS;
    }

    boolean divisible() {
      return depth() < DEPTH_MAX;
    }

    Range child(int digit) {
      return new Range(path << DIGIT_BITS | digit);
    }

    /// Returns the lowest hash.
    long start() {
      return path == 1 ? 0 : path << (Long.SIZE - bits(path));
    }

    boolean contains(long position) {
      return Long.numberOfLeadingZeros(position ^ start()) >= bits(path);
    }
  }

  record Summary(long digest, int rows) {}

  @FunctionalInterface
  private interface Visitor {
    void visit(byte[] key, long position, long digest);
  }

  private final Node root = new Node(0);

  boolean contains(Key key) {
    Node node = root;
    while (node.children != null) {
      node = node.children[node.digit(key.position())];
    }
    return node.indexOf(key) >= 0;
  }

  /// Adds a row that the tree does not contain.
  void add(Key key, long digest) {
    root.add(key.bytes(), key.position(), digest);
  }

  void remove(Key key) {
    root.remove(key);
  }

  Summary summary(Range range) {
    Node node = find(range);
    if (node.depth == range.depth()) {
      return new Summary(node.digest, node.rows);
    }
    long digest = 0;
    int rows = 0;
    for (int i = 0; i < node.rows; i++) {
      if (range.contains(node.positions[i])) {
        digest ^= node.digests[i];
        rows++;
      }
    }
    return new Summary(digest, rows);
  }

  List<Key> keys(Range range) {
    List<Key> keys = new ArrayList<>();
    find(range)
        .visit(
            (key, position, _) -> {
              if (range.contains(position)) {
                keys.add(new Key(key));
              }
            });
    return keys;
  }

  /// Returns the node for exactly this range. If the tree is not that deep, returns the leaf that
  /// contains the range.
  private Node find(Range range) {
    Node node = root;
    while (node.children != null && node.depth < range.depth()) {
      node = node.children[node.digit(range.start())];
    }
    return node;
  }

  private static final class Node {
    private static final byte[][] NO_KEYS = {};
    private static final long[] NONE = {};

    final int depth;
    long digest;
    int rows;

    /// The children of an inner node. Null in a leaf, which stores its rows unordered in the three
    /// arrays below.
    Node @Nullable [] children;

    byte[][] keys = NO_KEYS;
    long[] positions = NONE;
    long[] digests = NONE;

    Node(int depth) {
      this.depth = depth;
    }

    int digit(long position) {
      return (int) (position >>> (Long.SIZE - DIGIT_BITS * (depth + 1))) & (FANOUT - 1);
    }

    void add(byte[] key, long position, long rowDigest) {
      if (children == null && rows >= LEAF_ROWS_MAX && depth < Range.DEPTH_MAX) {
        split();
      }
      if (children != null) {
        children[digit(position)].add(key, position, rowDigest);
      } else {
        if (rows == keys.length) {
          resize(rows + 2 + rows / 4);
        }
        keys[rows] = key;
        positions[rows] = position;
        digests[rows] = rowDigest;
      }
      digest ^= rowDigest;
      rows++;
    }

    void remove(Key key) {
      if (children == null) {
        removeFromLeaf(key);
        return;
      }
      Node child = children[digit(key.position())];
      digest ^= child.digest;
      rows -= child.rows;
      child.remove(key);
      digest ^= child.digest;
      rows += child.rows;
      if (rows < BRANCH_ROWS_MIN) {
        collapse(children);
      }
    }

    private void removeFromLeaf(Key key) {
      int at = indexOf(key);
      if (at >= 0) {
        digest ^= digests[at];
        rows--;
        keys[at] = keys[rows];
        positions[at] = positions[rows];
        digests[at] = digests[rows];
      }
    }

    int indexOf(Key key) {
      for (int i = 0; i < rows; i++) {
        if (positions[i] == key.position() && Arrays.equals(keys[i], key.bytes())) {
          return i;
        }
      }
      return -1; // Not found.
    }

    void visit(Visitor visitor) {
      if (children != null) {
        for (Node child : children) {
          child.visit(visitor);
        }
      } else {
        for (int i = 0; i < rows; i++) {
          visitor.visit(keys[i], positions[i], digests[i]);
        }
      }
    }

    private void split() {
      Node[] subtrees = new Node[FANOUT];
      Arrays.setAll(subtrees, _ -> new Node(depth + 1));
      visit((key, position, row) -> subtrees[digit(position)].add(key, position, row));
      children = subtrees;
      resize(0);
    }

    private void collapse(Node[] subtrees) {
      children = null;
      digest = 0;
      rows = 0;
      for (Node child : subtrees) {
        child.visit(this::add);
      }
    }

    private void resize(int capacity) {
      keys = Arrays.copyOf(keys, capacity);
      positions = Arrays.copyOf(positions, capacity);
      digests = Arrays.copyOf(digests, capacity);
    }
  }
}
