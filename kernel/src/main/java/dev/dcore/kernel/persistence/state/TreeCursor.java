package dev.dcore.kernel.persistence.state;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A range cursor over a [CopyOnWriteTree], in either direction. Leaves have no sibling links, so
/// it keeps the path from the root. The tree must not be modified while the cursor is in use.
final class TreeCursor implements OrderedView.Cursor {
  /// Maximum depth of a tree. With at least [TreeNode#SIZE_MIN] children per node, this allows more
  /// keys than fit in memory.
  private static final int DEPTH_MAX = 16;

  private final TreeNode.Inner[] path = new TreeNode.Inner[DEPTH_MAX];

  /// For each node in `path`, the index of the child that the path follows.
  private final int[] childIndexes = new int[DEPTH_MAX];

  private final byte @Nullable [] bound;
  private final boolean ascending;
  private int depth;
  private TreeNode.Leaf leaf;
  private int indexInLeaf;
  private byte[] key = {};

  /// Creates a cursor that is positioned just before its first key.
  ///
  /// @param seek where the cursor starts, or null to start beyond the tree's highest key
  /// @param bound where the cursor ends: exclusive if ascending, inclusive if descending, or null
  ///   for no limit
  private TreeCursor(
      TreeNode root, byte @Nullable [] seek, byte @Nullable [] bound, boolean ascending) {
    this.bound = bound;
    this.ascending = ascending;
    TreeNode node = root;
    while (node instanceof TreeNode.Inner inner) {
      int index = seek == null ? inner.size - 1 : inner.find(seek);
      push(inner, index);
      node = inner.children[index];
    }
    this.leaf = (TreeNode.Leaf) node;
    int found = seek == null ? -1 - leaf.size : leaf.search(seek);
    int firstNotBelow = found >= 0 ? found : -1 - found;
    // Start one step before the first key, in the cursor's direction.
    this.indexInLeaf = ascending ? firstNotBelow - 1 : firstNotBelow;
  }

  static TreeCursor of(TreeNode root, byte[] from, byte @Nullable [] to, OrderedView.Order order) {
    return switch (order) {
      case ASCENDING -> new TreeCursor(root, from, to, true);
      case DESCENDING -> new TreeCursor(root, to, from, false);
    };
  }

  @Override
  public boolean next() {
    indexInLeaf += ascending ? 1 : -1;
    while (indexInLeaf < 0 || indexInLeaf >= leaf.size) {
      if (!toNextLeaf()) {
        return false;
      }
    }
    key = leaf.key(indexInLeaf);
    byte[] end = bound;
    if (end == null) {
      return true;
    }
    int order = Arrays.compareUnsigned(key, end);
    return ascending ? order < 0 : order >= 0;
  }

  @Override
  public byte[] key() {
    return key;
  }

  @Override
  public byte[] value() {
    return leaf.value(indexInLeaf);
  }

  @Override
  public int length() {
    return leaf.length(indexInLeaf);
  }

  @Override
  public void close() {}

  private boolean toNextLeaf() {
    int step = ascending ? 1 : -1;
    while (depth > 0) {
      TreeNode.Inner inner = path[depth - 1];
      int index = childIndexes[depth - 1] + step;
      if (index >= 0 && index < inner.size) {
        childIndexes[depth - 1] = index;
        descend(inner.children[index]);
        return true;
      }
      depth--;
    }
    // Stay at the end, so that further calls also return false.
    indexInLeaf = ascending ? leaf.size : -1;
    return false;
  }

  private void descend(TreeNode top) {
    TreeNode node = top;
    while (node instanceof TreeNode.Inner inner) {
      int index = ascending ? 0 : inner.size - 1;
      push(inner, index);
      node = inner.children[index];
    }
    leaf = (TreeNode.Leaf) node;
    indexInLeaf = ascending ? 0 : leaf.size - 1;
  }

  private void push(TreeNode.Inner inner, int index) {
    path[depth] = inner;
    childIndexes[depth] = index;
    depth++;
  }
}
