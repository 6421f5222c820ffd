package dev.dcore.kernel.persistence.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A tree node compares a key's seven-byte head before the full key. Checks the order of keys that
/// have equal heads, end within the head, or have zeros where other keys end.
class TreeKeysTest {
  private static final byte[][] BEGINNINGS = {
    {}, {0}, {0, 0, 0, 0, 0, 0, 0, 0}, {1, 'k', 'd', 'k', 'e', 'y', '-', '0', '0', '0'}, {-1, -1}
  };

  private static final byte[] ALPHABET = {0, 1, 'a', 127, -128, -1};
  private static final int KEYS = 4_000;
  private static final int TAIL_MAX = 12;

  @Test
  void keysThatAreAlikeAreFoundAsInASortedMap() {
    for (long seed = 1; seed <= 20; seed++) {
      Choice draw = Choices.seeded(seed, "tree").choice("key");
      CopyOnWriteTree tree = new CopyOnWriteTree(false);
      TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
      for (int i = 0; i < KEYS; i++) {
        byte[] key = key(draw);
        // A write that follows a read of its key reuses that lookup, even across a snapshot.
        if (draw.below(2) == 0) {
          assertArrayEquals(model.get(key), tree.get(key));
        }
        byte[] before = model.get(key);
        TreeNode snapshot = draw.below(100) == 0 ? tree.freeze() : null;
        if (draw.below(3) == 0) {
          model.remove(key);
          tree.remove(key);
        } else {
          model.put(key, new byte[] {(byte) i});
          tree.put(key, new byte[] {(byte) i});
        }
        assertArrayEquals(model.get(key), tree.get(key));
        if (snapshot != null) {
          assertArrayEquals(before, snapshot.get(key));
        }
        byte[] other = key(draw);
        byte[] expected = model.get(other);
        if (expected == null) {
          assertNull(tree.root().get(other));
        } else {
          assertArrayEquals(expected, tree.root().get(other));
        }
      }
      assertSame(model, tree, draw);
      while (!model.isEmpty()) {
        byte[] key = draw.below(2) == 0 ? model.firstKey() : model.lastKey();
        model.remove(key);
        tree.remove(key);
      }
      assertEquals(0, tree.root().size);
    }
  }

  private static void assertSame(
      NavigableMap<byte[], byte[]> model, CopyOnWriteTree tree, Choice draw) {
    for (int i = 0; i < 100; i++) {
      byte[] from = key(draw);
      byte[] to = key(draw);
      TreeCursor up = TreeCursor.of(tree.root(), from, to, OrderedView.Order.ASCENDING);
      if (Arrays.compareUnsigned(from, to) < 0) {
        for (Map.Entry<byte[], byte[]> each : model.subMap(from, to).entrySet()) {
          assertTrue(up.next());
          assertArrayEquals(each.getKey(), up.key());
          assertArrayEquals(each.getValue(), up.value());
        }
      }
      assertFalse(up.next());
      TreeCursor down = TreeCursor.of(tree.root(), new byte[0], to, OrderedView.Order.DESCENDING);
      for (byte[] each : model.headMap(to, false).descendingKeySet()) {
        assertTrue(down.next());
        assertArrayEquals(each, down.key());
      }
      assertFalse(down.next());
    }
  }

  private static byte[] key(Choice draw) {
    byte[] beginning = BEGINNINGS[draw.below(BEGINNINGS.length)];
    byte[] key = Arrays.copyOf(beginning, beginning.length + draw.below(TAIL_MAX));
    for (int at = beginning.length; at < key.length; at++) {
      key[at] = ALPHABET[draw.below(ALPHABET.length)];
    }
    return key;
  }
}
