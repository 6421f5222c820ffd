package dev.dcore.kernel.internal.base.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemoryBudgetTest {
  @Test
  void allSharesTogetherLeaveAFifthOfEveryHeap() {
    for (long mebibytes = 256; mebibytes <= 16_384; mebibytes += 16) {
      MemoryBudget budget = MemoryBudget.ofProcess(mebibytes << 20, false);
      long shares = budget.stateBytes() + budget.clientBytes() + 2 * budget.logBytes();
      assertTrue(shares <= budget.heapBytes() * 0.8, mebibytes + " MiB");
    }
  }

  @Test
  void aLargerBudgetNeverHoldsLess() {
    long before = 0;
    for (long mebibytes = 256; mebibytes <= 2_048; mebibytes++) {
      long store = MemoryBudget.ofProcess(mebibytes << 20, false).storeBytes();
      assertTrue(store >= before, mebibytes + " MiB");
      before = store;
    }
  }

  /// The table in sizing.md, in MiB.
  @ParameterizedTest
  @CsvSource({
    "256, 140, 42, 10, 10, 14",
    "512, 332, 126, 31, 34, 33",
    "1024, 819, 328, 82, 94, 82",
    "4096, 3277, 1311, 328, 402, 328"
  })
  void theSharesAreThoseOfTheManual(
      long process, long heap, long store, long history, long crdts, long clients) {
    MemoryBudget budget = MemoryBudget.ofProcess(process << 20, false);
    assertEquals(heap, mebibytes(budget.heapBytes()));
    assertEquals(store, mebibytes(budget.storeBytes()));
    assertEquals(history, mebibytes(budget.historyBytes()));
    assertEquals(crdts, mebibytes(budget.crdtBytes()));
    assertEquals(clients, mebibytes(budget.clientBytes()));
  }

  private static long mebibytes(long bytes) {
    return Math.round(bytes / (double) (1 << 20));
  }
}
