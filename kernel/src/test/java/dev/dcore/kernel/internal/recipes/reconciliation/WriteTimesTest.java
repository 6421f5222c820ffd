package dev.dcore.kernel.internal.recipes.reconciliation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class WriteTimesTest {
  @Test
  void whenThereIsNoMoreRoomTheTimesOfOldWritesAreLessExact() {
    WriteTimes times = new WriteTimes();
    int writes = 5 * WriteTimes.TIMES_MAX;
    for (int revision = 1; revision <= writes; revision++) {
      long millis = 1_000L * revision;
      assertTrue(times.isNews(revision, millis));
      boolean _ = times.put(revision, millis);
    }

    assertTrue(times.all().size() <= WriteTimes.TIMES_MAX);
    assertEquals(1_000L * writes, times.at(writes));
    for (int revision = 1; revision <= writes; revision++) {
      long age = 1_000L * (writes - revision);
      long late = 1_000L * revision - times.at(revision);
      assertTrue(late >= 0 && late <= 1_000 + age / 100, () -> late + " ms of " + age);
    }
  }

  @Test
  void copiesOfOldWritesDoNotTakeMoreRoom() {
    WriteTimes times = new WriteTimes();
    for (int revision = 1; revision <= 3 * WriteTimes.TIMES_MAX; revision++) {
      long millis = 1_000L * (revision % 2 == 0 ? revision : revision * 7_919L % 100_000);
      boolean _ = times.put(revision, millis);
    }

    assertTrue(times.all().size() <= WriteTimes.TIMES_MAX);
  }
}
