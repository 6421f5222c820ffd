package dev.dcore.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class HeapReturnTest {
  private final HeapReturn heap = new HeapReturn();

  @Test
  void aSmallHeapIsLeftAlone() {
    for (int allocated = 1; allocated < 10; allocated++) {
      assertFalse(isDue(allocated, 14));
    }
  }

  @Test
  void aGrownHeapIsCollectedOnceWhenTheWorkIsOver() {
    assertFalse(isDue(3_000, 700), "much was allocated");
    assertFalse(isDue(3_001, 700));
    assertFalse(isDue(3_002, 700));
    assertFalse(isDue(6_000, 700), "the pause was short");
    assertFalse(isDue(6_001, 700));
    assertFalse(isDue(6_002, 700));
    assertTrue(isDue(6_003, 700));

    heap.onCollected(200L << 20);
    assertFalse(isDue(6_004, 200), "the state needs that much");
  }

  @Test
  void aLightLoadKeepsHeadroomUntilItEnds() {
    assertFalse(isDue(20, 30));
    assertEquals(0, heap.headroomPercent(20L << 20), "it may be over");
    assertFalse(isDue(40, 80));
    assertEquals(75, heap.headroomPercent(20L << 20), "a minute of it takes 60 MiB");
    assertTrue(isDue(60, 80), "it is not known yet what the state needs");

    heap.onCollected(80L << 20);
    for (int look = 4; look < 10; look++) {
      assertFalse(isDue(20L * look, 80));
    }
    assertTrue(isDue(180, 80), "the work has ended");
    assertEquals(0, heap.headroomPercent(20L << 20));
  }

  private boolean isDue(long allocatedMib, long totalMib) {
    return heap.isDue(allocatedMib << 20, totalMib << 20);
  }
}
