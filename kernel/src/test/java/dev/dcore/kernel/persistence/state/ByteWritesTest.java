package dev.dcore.kernel.persistence.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ByteWritesTest {
  @Test
  void smallAndLargeBatchesHoldTheLastChangeOfEachKeyInOrder() {
    Choice draw = Choices.seeded(1, "writes").choice("change");
    for (int changes = 0; changes < 200; changes++) {
      ByteWrites writes = new ByteWrites();
      TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
      for (int i = 0; i < changes; i++) {
        byte[] key = {(byte) (draw.below(4) - 1), (byte) (draw.below(30) - 1)};
        key = Arrays.copyOf(key, Math.min(2, draw.below(10)));
        assertEquals(model.containsKey(key), writes.touches(key));
        assertArrayEquals(model.get(key), writes.valueOf(key));
        switch (draw.below(4)) {
          case 0 -> {
            model.remove(key);
            writes.forget(key);
          }
          case 1 -> {
            model.put(key, null);
            writes.remove(key);
          }
          default -> {
            model.put(key, new byte[] {(byte) i});
            writes.put(key, new byte[] {(byte) i});
          }
        }
      }
      assertEquals(model.size(), writes.size());
      writes.forEach(
          (key, value) -> {
            Map.Entry<byte[], byte[]> first = model.pollFirstEntry();
            assertArrayEquals(first.getKey(), key);
            assertArrayEquals(first.getValue(), value);
          });
      assertTrue(model.isEmpty());
    }
  }
}
