package dev.dcore.sim.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Checks which time counts towards the time limit for a single step.
final class StandstillTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final Standstill standstill = new Standstill();

  @Test
  void aStarvedThreadIsChargedOnlyItsProcessorTime() {
    var _ = standstill.after(SECOND, 7, 0);

    assertEquals(Duration.ofMillis(20), standstill.after(SECOND, 7, 20_000_000));
  }

  @Test
  void aBlockedThreadIsChargedTheRealTimeUntilTheNextStep() {
    var _ = standstill.after(SECOND, 7, 5);

    assertEquals(SECOND, standstill.after(SECOND, 7, 5));
    assertEquals(Duration.ZERO, standstill.after(SECOND, 8, 5));
  }

  @Test
  void aThreadThatOnlyPollsAMonitorCountsAsBlocked() {
    var _ = standstill.after(SECOND, 7, 0);

    assertEquals(SECOND, standstill.after(SECOND, 7, 80_000));
  }
}
