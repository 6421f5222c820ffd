package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.annotations.Api;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// An in-memory storage backend for a [StateStore]. It uses copy-on-write B+trees, which copy a
/// node only while a snapshot shares it.
///
/// The store keeps several kinds of entries, such as current values and past versions, and a key's
/// first byte gives its kind ([StateKeys]). Each kind has its own tree. Past versions therefore do
/// not slow down the lookup of a current value, and the keys in a tree share a long prefix.
///
/// One kind is the *journal*, a log of recent changes. Its entries are appended in key order and
/// removed oldest first, so its tree stores full leaves in a more compact form.
@Api
public final class MemoryBytes implements OrderedBytes {
  /// The number of trees. A key's first byte selects its tree, and the last tree also holds all
  /// keys with a higher first byte.
  private static final int TREES = StateKeys.DELETION + 1;

  private final ByteWrites.Visitor change = this::change;
  private final CopyOnWriteTree[] trees = new CopyOnWriteTree[TREES];

  /// Creates an empty backend. Its contents are lost when the process ends.
  public MemoryBytes() {
    Arrays.setAll(trees, at -> new CopyOnWriteTree(at == StateKeys.JOURNAL));
  }

  private MemoryBytes(TreeNode[] frozen) {
    Arrays.setAll(trees, at -> new CopyOnWriteTree(at == StateKeys.JOURNAL, frozen[at]));
  }

  private static int treeOf(byte[] key) {
    return key.length == 0 ? 0 : Math.min(Byte.toUnsignedInt(key[0]), TREES - 1);
  }

  /// Returns a copy-on-write fork, which costs nothing until either side is written to.
  @Override
  public MemoryBytes fork() {
    return new MemoryBytes(freeze());
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return trees[treeOf(key)].get(key);
  }

  @Override
  public Cursor cursor(byte[] from, byte @Nullable [] to, Order order) {
    return cursor(at -> trees[at].root(), from, to, order);
  }

  private static Cursor cursor(
      IntFunction<TreeNode> roots, byte[] from, byte @Nullable [] to, Order order) {
    int first = treeOf(from);
    int last = to == null ? TREES - 1 : treeOf(to);
    // If the exclusive end is the smallest possible key of a tree, skip that tree.
    if (to != null && to.length == 1 && to[0] == last) {
      last--;
    }
    if (last <= first) {
      return TreeCursor.of(roots.apply(first), from, to, order);
    }
    Deque<Cursor> parts = new ArrayDeque<>();
    for (int at = first; at <= last; at++) {
      parts.add(TreeCursor.of(roots.apply(at), from, to, order));
    }
    return new ConcatenatedCursor(order == Order.ASCENDING ? parts : parts.reversed());
  }

  @Override
  public void write(ByteWrites writes) {
    writes.forEach(change);
  }

  private void change(byte[] key, byte @Nullable [] value) {
    CopyOnWriteTree tree = trees[treeOf(key)];
    if (value == null) {
      tree.remove(key);
    } else {
      tree.put(key, value);
    }
  }

  @Override
  public OrderedView snapshot() {
    return new Snapshot(freeze());
  }

  private TreeNode[] freeze() {
    TreeNode[] roots = new TreeNode[TREES];
    Arrays.setAll(roots, at -> trees[at].freeze());
    return roots;
  }

  @Override
  public void flush() {}

  @Override
  public void clear() {
    Arrays.setAll(trees, at -> new CopyOnWriteTree(at == StateKeys.JOURNAL));
  }

  @Override
  public void close() {
    clear();
  }

  private record Snapshot(TreeNode[] roots) implements OrderedView {
    @Override
    public byte @Nullable [] get(byte[] key) {
      return roots[treeOf(key)].get(key);
    }

    @Override
    public Cursor cursor(byte[] from, byte @Nullable [] to, Order order) {
      return MemoryBytes.cursor(at -> roots[at], from, to, order);
    }

    @Override
    public void close() {}
  }

  /// A cursor that concatenates the cursors of several trees. Exhausted cursors are removed, so the
  /// first one in `parts` is always the current one.
  private record ConcatenatedCursor(Deque<Cursor> parts) implements Cursor {
    @Override
    public boolean next() {
      while (!parts.isEmpty() && !parts.getFirst().next()) {
        parts.removeFirst();
      }
      return !parts.isEmpty();
    }

    @Override
    public byte[] key() {
      return parts.getFirst().key();
    }

    @Override
    public byte[] value() {
      return parts.getFirst().value();
    }

    @Override
    public void close() {}
  }
}
