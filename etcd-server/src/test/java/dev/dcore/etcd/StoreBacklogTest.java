package dev.dcore.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

class StoreBacklogTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long TIMEOUT = 2_000 * MILLISECOND;

  private final StoreBacklog backlog = new StoreBacklog();

  /// When each of the store's calls began.
  private final Deque<Long> queue = new ArrayDeque<>();

  /// The store queues 1,000 calls, and answers one in the time in which two arrive.
  @Test
  void atTwiceTheCapacityThePortRefusesNearlyAllOfTheExcess() {
    int refusedByStore = 0;
    for (long now = 0; now < 20_000 * MILLISECOND; now += MILLISECOND) {
      for (int i = 0; i < 2 && offer(now); i++) {
        if (queue.size() > 1_000) {
          refusedByStore++;
          backlog.onFailed(now, queue.removeLast(), TIMEOUT);
        }
      }
      // This throws if the store is ever idle.
      backlog.onAnswered(now - queue.remove(), TIMEOUT);
    }

    assertEquals(1, refusedByStore, "of 19,000 refusals");
  }

  @Test
  void theLimitHoldsWhileThePortShedsForAnotherReason() {
    failBehind(100);
    for (long now = 0; now <= 10_000 * MILLISECOND; now += 1_000 * MILLISECOND) {
      backlog.onShed(now);
    }

    assertFalse(backlog.admits(10_000 * MILLISECOND, TIMEOUT));
  }

  @Test
  void callsThatFailTogetherHalveTheLimitOnce() {
    failBehind(400);
    for (int i = 0; i < 400; i++) {
      backlog.onFailed(MILLISECOND, 0, TIMEOUT);
    }
    while (offer(MILLISECOND)) {}

    assertEquals(200, queue.size());
  }

  /// A store that takes 300 ms needs 300 open calls for this load.
  @Test
  void aLoadThatTheStoreCanCarryIsSoonServedAgain() {
    failBehind(0);
    long lastShed = 0;
    for (long now = 0; now < 20_000 * MILLISECOND; now += MILLISECOND) {
      while (!queue.isEmpty() && now - queue.element() >= 300 * MILLISECOND) {
        backlog.onAnswered(now - queue.remove(), TIMEOUT);
      }
      lastShed = offer(now) ? lastShed : now;
    }

    assertTrue(lastShed < 3_000 * MILLISECOND, "shed until " + lastShed / MILLISECOND + " ms");
  }

  @Test
  void aStoreThatAlwaysAnswersLateKeepsHalfOfItsCalls() {
    failBehind(400);
    for (int i = 0; i < 400; i++) {
      backlog.onAnswered(TIMEOUT / 2, TIMEOUT);
    }
    while (offer(0)) {}

    assertEquals(200, queue.size());
  }

  @Test
  void theLimitSparesPatientCallsAndLapses() {
    failBehind(100);

    assertFalse(backlog.admits(0, TIMEOUT));
    assertTrue(backlog.admits(0, 2 * TIMEOUT));
    assertTrue(backlog.admits(2_001 * MILLISECOND, TIMEOUT));
  }

  @Test
  void aFewOpenCallsAreNoBacklog() {
    failBehind(StoreBacklog.LIMIT_MIN - 1);

    assertTrue(backlog.admits(0, TIMEOUT));
  }

  private boolean offer(long now) {
    if (!backlog.admits(now, TIMEOUT)) {
      backlog.onShed(now);
      return false;
    }
    backlog.onBegun();
    return queue.add(now);
  }

  private void failBehind(int calls) {
    for (int i = 0; i <= calls; i++) {
      backlog.onBegun();
    }
    backlog.onFailed(0, 0, TIMEOUT);
  }
}
