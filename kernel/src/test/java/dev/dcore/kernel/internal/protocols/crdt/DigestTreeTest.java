package dev.dcore.kernel.internal.protocols.crdt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.DigestTree.Range;
import dev.dcore.kernel.internal.protocols.crdt.DigestTree.Summary;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DigestTreeTest {
  private final Choice draws = Choices.seeded(1, "test").choice("tree");
  private final DigestTree tree = new DigestTree();
  private final Map<Key, Long> model = new LinkedHashMap<>();

  @Test
  void everyRangeMatchesItsRowsWhileTheTreeGrowsAndShrinks() {
    for (int i = 0; i < 6_000; i++) {
      Key key = new Key(Bytes.ofLong(draws.below(4_000)));
      long digest = draws.bits();
      assertEquals(model.containsKey(key), tree.contains(key));
      tree.remove(key);
      tree.add(key, digest);
      model.put(key, digest);
      checkSometimes(i, key);
    }
    for (int i = 0; i < 4_000; i++) {
      Key key = new Key(Bytes.ofLong(i));
      tree.remove(key);
      model.remove(key);
      checkSometimes(i, key);
    }
    assertEquals(new Summary(0, 0), tree.summary(Range.ALL));
  }

  /// Checks every range that contains the key.
  private void checkSometimes(int step, Key key) {
    Range range = Range.ALL;
    for (int shift = 60; step % 199 == 0 && range.divisible(); shift -= 4) {
      Set<Key> keys = new LinkedHashSet<>();
      long digest = 0;
      for (Map.Entry<Key, Long> row : model.entrySet()) {
        if ((row.getKey().position() ^ key.position()) >>> shift >>> 4 == 0) {
          keys.add(row.getKey());
          digest ^= row.getValue();
        }
      }
      assertEquals(new Summary(digest, keys.size()), tree.summary(range));
      assertEquals(keys, new LinkedHashSet<>(tree.keys(range)));
      range = range.child((int) (key.position() >>> shift) & 15);
    }
  }
}
