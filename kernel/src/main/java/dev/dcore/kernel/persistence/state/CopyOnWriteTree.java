package dev.dcore.kernel.persistence.state;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A B+tree of byte arrays. A node belongs to the edit in which it was made; [#freeze] begins a new
/// edit, and a node of an older one is copied before it is changed. So a snapshot costs nothing
/// when it is taken, one copy of each node that is written while it lives, and none without
/// snapshots.
///
/// The path copying is that of Driscoll, Sarnak, Sleator and Tarjan ("Making data structures
/// persistent", 1989); owning nodes by edits is Clojure's transients.
final class CopyOnWriteTree {
  private long edit;
  private TreeNode root;

  /// The place of the key that was found last: a key that is written has often just been read.
  private byte @Nullable [] foundKey;

  private TreeNode.@Nullable Leaf foundIn;
  private int foundAt;

  /// The leaves at both ends, or null if they are not known. A journal is appended to at one end
  /// and trimmed at the other, which then needs no search.
  private TreeNode.@Nullable Leaf first;

  private TreeNode.@Nullable Leaf last;

  CopyOnWriteTree() {
    edit = 1;
    root = new TreeNode.Leaf(edit);
  }

  /// Goes on from a frozen tree, which stays as it is: none of its nodes is of a later edit than
  /// its root.
  CopyOnWriteTree(TreeNode frozen) {
    edit = frozen.edit + 1;
    root = frozen;
  }

  TreeNode root() {
    return root;
  }

  byte @Nullable [] get(byte[] key) {
    TreeNode.Leaf known = lastFound(key);
    if (known != null) {
      return known.values[foundAt];
    }
    TreeNode.Leaf leaf = root.leafOf(key);
    int at = leaf.search(key);
    if (at < 0) {
      return null;
    }
    foundKey = key;
    foundIn = leaf;
    foundAt = at;
    return leaf.values[at];
  }

  /// @return the leaf in which the key is at [#foundAt], or null when another was found last
  private TreeNode.@Nullable Leaf lastFound(byte[] key) {
    return foundIn != null && Arrays.equals(foundKey, key) ? foundIn : null;
  }

  /// All as it is now, which no later change touches.
  TreeNode freeze() {
    edit++;
    first = null;
    last = null;
    return root;
  }

  void put(byte[] key, byte[] value) {
    TreeNode.Leaf known = lastFound(key);
    if (known != null && known.edit == edit) {
      known.values[foundAt] = value;
      return;
    }
    foundIn = null;
    TreeNode.Leaf end = last;
    if (end != null && end.takesAtEnd(key)) {
      end.insert(end.size, key, value);
      return;
    }
    root = root.owned(edit);
    if (root.full()) {
      root = new TreeNode.Inner(edit, root, root.split(edit));
    }
    TreeNode node = root;
    boolean atEnd = true;
    while (node instanceof TreeNode.Inner inner) {
      node = inner.childWithRoom(key, edit);
      atEnd &= node == inner.children[inner.size - 1];
    }
    ((TreeNode.Leaf) node).put(key, value);
    last = atEnd ? (TreeNode.Leaf) node : null;
  }

  void remove(byte[] key) {
    foundIn = null;
    TreeNode.Leaf begin = first;
    if (begin != null && begin.size > TreeNode.SIZE_MIN && Arrays.equals(begin.keys[0], key)) {
      begin.removeAt(0);
      return;
    }
    if (root.edit != edit && root.get(key) == null) {
      return; // Nothing is copied for a key that is not there.
    }
    root = root.owned(edit);
    var _ = root.remove(key, edit);
    while (root instanceof TreeNode.Inner inner && inner.size == 1) {
      root = inner.children[0];
    }
    TreeNode node = root;
    while (node instanceof TreeNode.Inner inner) {
      node = inner.children[0];
    }
    first = node.edit == edit ? (TreeNode.Leaf) node : null;
    last = null;
  }
}
