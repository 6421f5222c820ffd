package dev.dcore.kernel.persistence.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PackedLeafTest {
  private final CopyOnWriteTree tree = new CopyOnWriteTree(true);
  private final TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);

  @Test
  void aQueueStaysPackedWhileItIsTrimmed() {
    for (int i = 0; i < 20_000; i++) {
      put(Bytes.ofLong(i), Bytes.ofLong(i));
      if (i >= 10_000) {
        remove(model.firstKey());
      }
    }
    assertTrue(unpackedKeys(tree.root()) <= TreeNode.SIZE_MAX, "only the last leaf is unpacked");
    assertHolds(model, tree.root());
  }

  @Test
  void largeValuesAreNotCopied() {
    byte[] value = new byte[16 << 10];
    for (int i = 0; i < 1_000; i++) {
      put(Bytes.ofLong(i), value);
    }
    assertEquals(1_000, unpackedKeys(tree.root()));
  }

  /// The queue grows to three levels and shrinks to nothing, twice.
  @Test
  void writesAnywhereChangeTheTreeLikeASortedMapAndLeaveItsSnapshots() {
    Choice draw = Choices.seeded(1, "tree").choice("packed");
    TreeNode frozen = tree.freeze();
    TreeMap<byte[], byte[]> frozenModel = new TreeMap<>(model);
    for (int i = 0; i < 48_000; i++) {
      boolean anywhere = draw.chance(0.01);
      byte[] any = Bytes.ofLong(i - draw.below(Math.min(i, 2 * model.size()) + 1));
      if (model.isEmpty() || draw.chance(i / 12_000 % 2 == 0 ? 0.8 : 0.15)) {
        put(anywhere ? any : Bytes.ofLong(i), Arrays.copyOf(Bytes.ofLong(~i), draw.below(12)));
      } else {
        remove(anywhere ? any : draw.chance(0.01) ? model.lastKey() : model.firstKey());
      }
      assertArrayEquals(model.get(any), tree.get(any));
      if (draw.chance(0.001)) {
        assertHolds(frozenModel, frozen);
        frozen = tree.freeze();
        frozenModel = new TreeMap<>(model);
      }
    }
    assertHolds(model, tree.root());
  }

  private void put(byte[] key, byte[] value) {
    model.put(key, value);
    tree.put(key, value);
  }

  private void remove(byte[] key) {
    model.remove(key);
    tree.remove(key);
  }

  private static void assertHolds(NavigableMap<byte[], byte[]> expected, TreeNode root) {
    assertWalks(expected, TreeCursor.of(root, new byte[0], null, Order.ASCENDING));
    assertWalks(expected.descendingMap(), TreeCursor.of(root, new byte[0], null, Order.DESCENDING));
  }

  private static void assertWalks(Map<byte[], byte[]> expected, TreeCursor cursor) {
    expected.forEach(
        (key, value) -> {
          assertTrue(cursor.next());
          assertArrayEquals(key, cursor.key());
          assertArrayEquals(value, cursor.value());
          assertEquals(value.length, cursor.length());
        });
    assertFalse(cursor.next());
  }

  private static int unpackedKeys(TreeNode node) {
    if (node instanceof TreeNode.Inner inner) {
      return Arrays.stream(inner.children, 0, inner.size)
          .mapToInt(PackedLeafTest::unpackedKeys)
          .sum();
    }
    return node instanceof PackedLeaf ? 0 : node.size;
  }
}
