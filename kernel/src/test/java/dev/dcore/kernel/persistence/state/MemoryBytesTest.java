package dev.dcore.kernel.persistence.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.contracts.StateStoreContract;
import dev.dcore.kernel.internal.base.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MemoryBytesTest extends StateStoreContract {
  @Override
  protected OrderedBytes open() {
    return new MemoryBytes();
  }

  /// Grows the tree to four levels with random keys, and then shrinks it again.
  @Test
  void nodesStayWithinTheirBounds() {
    CopyOnWriteTree tree = new CopyOnWriteTree(false);
    Choice draw = Choices.seeded(1, "tree").choice("key");
    int count = 300_000;
    byte[][] keys = new byte[count][];
    for (int i = 0; i < count; i++) {
      keys[i] = ByteBuffer.allocate(8).putLong(draw.bits()).array();
      tree.put(keys[i], keys[i]);
      if (i % 50_000 == 0) {
        tree.freeze();
      }
    }
    assertEquals(count, sizeOf(tree.root(), null, null, depthOf(tree.root()), true));
    for (int i = 0; i < count - 10; i++) {
      tree.remove(keys[i]);
      if (i % 50_000 == 0) {
        assertEquals(count - 1 - i, sizeOf(tree.root(), null, null, depthOf(tree.root()), true));
        tree.freeze();
      }
    }
    assertEquals(10, sizeOf(tree.root(), null, null, depthOf(tree.root()), true));
    assertEquals(1, depthOf(tree.root()));
  }

  /// Writes at either end take a fast path, which must handle splits, merges and snapshots.
  @Test
  void aTreeThatIsUsedAsAQueueKeepsItsShapeAndItsSnapshots() {
    CopyOnWriteTree tree = new CopyOnWriteTree(false);
    Choice draw = Choices.seeded(1, "tree").choice("queue");
    TreeSet<Integer> expected = new TreeSet<>();
    TreeNode frozen = tree.freeze();
    int frozenSize = 0;
    for (int i = 0; i < 60_000; i++) {
      boolean anywhere = draw.chance(0.05);
      if (expected.isEmpty() || draw.chance(i / 10_000 % 2 == 0 ? 0.7 : 0.3)) {
        int number = anywhere ? i - draw.below(Math.min(i, 500) + 1) : i;
        expected.add(number);
        tree.put(Bytes.ofLong(number), new byte[0]);
      } else {
        int number = anywhere ? expected.removeLast() : expected.removeFirst();
        tree.remove(Bytes.ofLong(number));
      }
      if (draw.chance(0.005)) {
        assertEquals(frozenSize, sizeOf(frozen, null, null, depthOf(frozen), true));
        frozen = tree.freeze();
        frozenSize = expected.size();
        expected.forEach(each -> assertArrayEquals(new byte[0], tree.get(Bytes.ofLong(each))));
      }
    }
  }

  @Test
  void onlyWhatIsWrittenIsCopiedForASnapshot() {
    CopyOnWriteTree tree = new CopyOnWriteTree(false);
    for (int i = 0; i < 10_000; i++) {
      tree.put(ByteBuffer.allocate(4).putInt(i).array(), new byte[0]);
    }
    TreeNode before = tree.freeze();
    tree.remove(new byte[] {9});
    assertSame(before, tree.root(), "nothing was removed");

    tree.put(new byte[4], new byte[1]);
    TreeNode.Inner old = (TreeNode.Inner) before;
    TreeNode.Inner fresh = (TreeNode.Inner) tree.root();
    int shared = 0;
    for (int i = 0; i < old.size; i++) {
      shared += old.children[i] == fresh.children[i] ? 1 : 0;
    }
    assertEquals(old.size - 1, shared);
  }

  @Test
  void aForkAndItsOriginSeeOnlyTheirOwnWrites() {
    MemoryBytes origin = new MemoryBytes();
    write(origin, 0, 1_000, (byte) 1);

    MemoryBytes fork = origin.fork();
    write(fork, 0, 500, (byte) 2);
    write(origin, 250, 750, (byte) 3);
    OrderedView taken = fork.snapshot();
    write(fork, 0, 1_000, (byte) 4);

    for (int i = 0; i < 1_000; i++) {
      byte[] key = ByteBuffer.allocate(4).putInt(i).array();
      assertEquals(i < 500 ? 2 : 1, taken.get(key)[0]);
      assertEquals(i < 250 || i >= 750 ? 1 : 3, origin.get(key)[0]);
    }
  }

  /// Uses keys that end within the seven bytes that a node caches per key, or that differ only by
  /// zero bytes.
  @Test
  void keysThatAreMuchAlikeKeepTheirOrder() {
    Choice choice = Choices.seeded(1, "test").choice("keys");
    byte[] alphabet = {0, 0, 0, 0, 1, (byte) 0xFF};
    MemoryBytes bytes = new MemoryBytes();
    TreeSet<byte[]> expected = new TreeSet<>(Arrays::compareUnsigned);
    for (int i = 0; i < 50_000; i++) {
      byte[] key = new byte[choice.below(20)];
      for (int at = 0; at < key.length; at++) {
        key[at] = alphabet[choice.below(alphabet.length)];
      }
      assertArrayEquals(expected.contains(key) ? key : null, bytes.get(key));
      ByteWrites writes = new ByteWrites();
      if (expected.add(key)) {
        writes.put(key, key);
      } else {
        expected.remove(key);
        writes.remove(key);
      }
      bytes.write(writes);
    }
    assertWalks(expected, bytes.cursor(new byte[0], null, OrderedView.Order.ASCENDING));
  }

  @Test
  void aCursorCrossesTheTreesOfAllKinds() {
    MemoryBytes bytes = new MemoryBytes();
    TreeSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    keys.add(new byte[0]);
    for (byte kind : new byte[] {0, 1, 3, 6, 7, 8, -1}) {
      keys.addAll(List.of(new byte[] {kind}, new byte[] {kind, 0}, new byte[] {kind, -1}));
    }
    ByteWrites writes = new ByteWrites();
    keys.forEach(key -> writes.put(key, key));
    bytes.write(writes);
    for (byte[] from : keys) {
      for (byte[] to : keys.tailSet(from)) {
        NavigableSet<byte[]> range = keys.subSet(from, true, to, false);
        assertWalks(range, bytes.cursor(from, to, OrderedView.Order.ASCENDING));
        assertWalks(range.descendingSet(), bytes.cursor(from, to, OrderedView.Order.DESCENDING));
      }
    }
  }

  private static void assertWalks(Iterable<byte[]> expected, OrderedView.Cursor cursor) {
    try (cursor) {
      for (byte[] key : expected) {
        assertTrue(cursor.next());
        assertArrayEquals(key, cursor.key());
      }
      assertFalse(cursor.next());
    }
  }

  private static void write(OrderedBytes bytes, int from, int to, byte value) {
    ByteWrites writes = new ByteWrites();
    for (int i = from; i < to; i++) {
      writes.put(ByteBuffer.allocate(4).putInt(i).array(), new byte[] {value});
    }
    bytes.write(writes);
  }

  private static int depthOf(TreeNode node) {
    return node instanceof TreeNode.Inner inner ? 1 + depthOf(inner.children[0]) : 1;
  }

  /// Checks the subtree's invariants and returns its number of keys.
  private static int sizeOf(TreeNode node, byte[] low, byte[] high, int depth, boolean root) {
    assertTrue(node.size <= TreeNode.SIZE_MAX && (root || node.size >= TreeNode.SIZE_MIN));
    if (node instanceof TreeNode.Leaf leaf) {
      assertEquals(1, depth, "all leaves are on one level");
      for (int i = 0; i < leaf.size; i++) {
        assertTrue(low == null || Arrays.compareUnsigned(low, leaf.keys[i]) <= 0);
        assertTrue(high == null || Arrays.compareUnsigned(leaf.keys[i], high) < 0);
      }
      return leaf.size;
    }
    TreeNode.Inner inner = (TreeNode.Inner) node;
    int keys = 0;
    for (int i = 0; i < inner.size; i++) {
      byte[] from = i == 0 ? low : inner.keys[i];
      byte[] to = i + 1 == inner.size ? high : inner.keys[i + 1];
      keys += sizeOf(inner.children[i], from, to, depth - 1, false);
    }
    return keys;
  }
}
