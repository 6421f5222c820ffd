package dev.dcore.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class StoreBacklogTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long TIMEOUT = 2_000 * MILLISECOND;

  private final StoreBacklog backlog = new StoreBacklog();

  /// The store queues 1,000 calls, and answers one in the time in which two arrive.
  @Test
  void atTwiceTheCapacityThePortRefusesNearlyAllOfTheExcess() {
    int queued = 0;
    int refusedByStore = 0;
    for (long now = 0; now < 20_000 * MILLISECOND; now += MILLISECOND) {
      for (int i = 0; i < 2 && backlog.admits(now, TIMEOUT); i++) {
        backlog.onBegun();
        if (queued < 1_000) {
          queued++;
        } else {
          refusedByStore++;
          backlog.onRefused(now, TIMEOUT);
        }
      }
      queued--;
      backlog.onAnswered();
    }

    assertEquals(999, queued);
    assertTrue(refusedByStore < 2_000, refusedByStore + " of 19,000 refusals were the store's");
  }

  @Test
  void theLimitSparesPatientCallsAndLapses() {
    refuseBehind(100);

    assertFalse(backlog.admits(0, TIMEOUT));
    assertTrue(backlog.admits(0, 2 * TIMEOUT));
    assertTrue(backlog.admits(2_001 * MILLISECOND, TIMEOUT));
  }

  @Test
  void aFewOpenCallsAreNoBacklog() {
    refuseBehind(StoreBacklog.LIMIT_MIN - 1);

    assertTrue(backlog.admits(0, TIMEOUT));
  }

  private void refuseBehind(int calls) {
    for (int i = 0; i <= calls; i++) {
      backlog.onBegun();
    }
    backlog.onRefused(0, TIMEOUT);
  }
}
