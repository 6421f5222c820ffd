package dev.dcore.kernel.crdt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class HybridClockTest {
  private long wallMillis = 10_000;
  private final HybridClock clock = new HybridClock(() -> wallMillis, Duration.ofSeconds(1));

  @Test
  void timestampsFollowTheWallClockButNeverGoBack() {
    long first = clock.next();
    assertEquals(10_000, HybridClock.millis(first));
    wallMillis = -5;
    assertEquals(first + 1, clock.next());
    wallMillis = 20_000;
    assertEquals(20_000, HybridClock.millis(clock.next()));
  }

  @Test
  void theClockFollowsAnotherOnlyWithinTheSkew() {
    assertFalse(clock.observe(at(11_001)));
    assertFalse(clock.observe(Long.MAX_VALUE));
    assertEquals(at(10_000), clock.next());
    assertTrue(clock.observe(at(11_000)));
    assertEquals(at(11_000) + 1, clock.next());
  }

  private static long at(long millis) {
    return new HybridClock(() -> millis, Duration.ZERO).next();
  }
}
