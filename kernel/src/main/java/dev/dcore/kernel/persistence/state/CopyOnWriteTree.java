package dev.dcore.kernel.persistence.state;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A copy-on-write B+tree of byte arrays, with snapshots in constant time.
///
/// Each node belongs to the *edit*, or generation, that created it, and [#freeze] starts a new
/// edit. Invariant: only nodes of the current edit are modified in place; older nodes are copied
/// first. A snapshot therefore never changes, and each node is copied at most once per snapshot.
///
/// The path copying is that of Driscoll, Sarnak, Sleator and Tarjan ("Making data structures
/// persistent", 1989). Ownership by edits follows Clojure's transients.
final class CopyOnWriteTree {
  /// Whether leaves that were filled in ascending key order are converted to [PackedLeaf]s, which
  /// store all their keys and values in one array.
  private final boolean packLeaves;

  private long edit;
  private TreeNode root;

  /// Caches the last lookup, because a key is usually read twice just before it is written. This
  /// key belongs in the leaf `foundIn`, and `foundAt` is the result of searching that leaf, which
  /// is negative for an absent key.
  private byte @Nullable [] foundKey;

  private TreeNode.@Nullable Leaf foundIn;
  private int foundAt;

  /// Caches the rightmost leaf, so that ascending keys, such as the [Journal]'s, can be appended
  /// without a search. It is null if that leaf is unknown or belongs to an earlier edit.
  private TreeNode.@Nullable Leaf rightmostLeaf;

  CopyOnWriteTree(boolean packLeaves) {
    this.packLeaves = packLeaves;
    edit = 1;
    root = new TreeNode.Leaf(edit);
  }

  /// Creates a modifiable copy of a snapshot, with which it shares its nodes. The root has the
  /// highest edit number in the snapshot, and the copy starts with the next one. It therefore never
  /// modifies a shared node in place.
  CopyOnWriteTree(boolean packLeaves, TreeNode frozen) {
    this.packLeaves = packLeaves;
    edit = frozen.edit + 1;
    root = frozen;
  }

  TreeNode root() {
    return root;
  }

  byte @Nullable [] get(byte[] key) {
    TreeNode.Leaf leaf = lastFound(key);
    if (leaf == null) {
      leaf = root.leafOf(key);
      foundKey = key;
      foundIn = leaf;
      foundAt = leaf.search(key);
    }
    return foundAt < 0 ? null : leaf.value(foundAt);
  }

  /// Looks the key up in the cache of the last lookup.
  ///
  /// @return the leaf to which [#foundAt] refers, or null on a cache miss
  private TreeNode.@Nullable Leaf lastFound(byte[] key) {
    return foundIn != null && Arrays.equals(foundKey, key) ? foundIn : null;
  }

  /// Returns the root of an immutable snapshot.
  TreeNode freeze() {
    edit++;
    rightmostLeaf = null;
    return root;
  }

  void put(byte[] key, byte[] value) {
    TreeNode.Leaf cachedLeaf = lastFound(key);
    if (cachedLeaf != null && cachedLeaf.edit == edit) {
      if (foundAt >= 0) {
        cachedLeaf.values[foundAt] = value;
        return;
      }
      if (!cachedLeaf.full()) {
        foundAt = -1 - foundAt;
        cachedLeaf.insert(foundAt, key, value);
        return;
      }
    }
    foundIn = null;
    TreeNode.Leaf end = rightmostLeaf;
    if (end != null && !end.full() && end.precedes(key)) {
      end.insert(end.size, key, value);
      return;
    }
    root = root.writable(edit);
    if (root.full()) {
      root = new TreeNode.Inner(edit, root, root.split(edit));
    }
    TreeNode node = root;
    boolean atEnd = true;
    while (node instanceof TreeNode.Inner inner) {
      node = inner.childWithRoom(key, edit, packLeaves);
      atEnd &= node == inner.children[inner.size - 1];
    }
    ((TreeNode.Leaf) node).put(key, value);
    rightmostLeaf = atEnd ? (TreeNode.Leaf) node : null;
  }

  void remove(byte[] key) {
    foundIn = null;
    if (packLeaves && removeIfOldest(key)) {
      return;
    }
    if (root.edit != edit && root.get(key) == null) {
      return; // Avoids copying nodes for an absent key.
    }
    root = root.writable(edit);
    var _ = root.remove(key, edit);
    while (root instanceof TreeNode.Inner inner && inner.size == 1) {
      root = inner.children[0];
    }
    rightmostLeaf = null;
  }

  /// Removes the first key of a queue without a search, if that leaves the tree's shape unchanged.
  private boolean removeIfOldest(byte[] key) {
    TreeNode node = root;
    while (node instanceof TreeNode.Inner parent && parent.edit == edit) {
      node = parent.children[0];
      if (node instanceof PackedLeaf first && first.size > 1 && first.beginsWith(key)) {
        parent.children[0] = first.withoutFirst();
        return true;
      }
    }
    return false;
  }
}
