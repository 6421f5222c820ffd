package dev.dcore.kernel.internal.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class IdTableTest {
  private static final int IDS = 200;

  /// Uses few ids, so that rows collide and removals leave gaps between displaced rows. The ids
  /// include [NodeId#NONE], which looks like a free row.
  @Test
  void isAMap() {
    Random random = new Random(1);
    IdTable<Integer> table = new IdTable<>();
    TreeMap<NodeId, Integer> model = new TreeMap<>();
    for (int i = 0; i < 100_000; i++) {
      NodeId id = new NodeId(0, random.nextInt(IDS));
      boolean grows = i / 5_000 % 2 == 0;
      if (random.nextInt(10) < (grows ? 7 : 2)) {
        assertEquals(model.put(id, i), table.put(id, i));
      } else {
        model.remove(id);
        table.remove(id);
      }
      NodeId other = new NodeId(0, random.nextInt(IDS));
      assertEquals(model.get(other), table.get(other));
      assertEquals(model.isEmpty(), table.isEmpty());
    }
    model.keySet().forEach(table::remove);
    assertTrue(table.isEmpty());
  }
}
