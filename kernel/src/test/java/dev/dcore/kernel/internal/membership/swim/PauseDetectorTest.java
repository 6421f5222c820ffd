package dev.dcore.kernel.internal.membership.swim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PauseDetectorTest {
  private final PauseDetector pauses = new PauseDetector(50, 1_500);

  @Test
  void aSlightlyLateTimerIsNotAPause() {
    assertEquals(0, pauses.fired(1_050, 1_000));
    assertEquals(0, pauses.totalNanos(1_050));
  }

  @Test
  void timeIsCountedOnceHoweverManyTimersWereLate() {
    assertEquals(800, pauses.fired(2_000, 1_200));
    assertEquals(0, pauses.fired(2_000, 1_500), "the same stall");
    assertEquals(10, pauses.fired(2_010, 1_900), "only what came since");
    assertEquals(500, pauses.fired(3_500, 3_000));
    assertEquals(1_310, pauses.totalNanos(3_500));
  }

  @Test
  void aLongSilenceCountsAsIsolation() {
    pauses.onMessage(1_000);
    assertEquals(0, pauses.totalNanos(2_500));
    assertEquals(1_501, pauses.totalNanos(2_501), "all of the silence, once it is one");
    assertEquals(4_000, pauses.totalNanos(5_000));
    pauses.onMessage(5_500);
    assertEquals(4_500, pauses.totalNanos(6_000));
  }

  @Test
  void aStallWithinASilenceCountsOnce() {
    pauses.onMessage(1_000);
    assertEquals(2_000, pauses.fired(4_000, 2_000));
    assertEquals(2_000, pauses.totalNanos(4_000), "what came before it is not counted twice");
    pauses.onMessage(4_000);
    assertEquals(2_000, pauses.totalNanos(4_100));
  }

  @Test
  void aNodeWithoutPeersIsNotIsolated() {
    assertEquals(0, pauses.totalNanos(100_000), "it never heard anybody");
    pauses.onMessage(100_000);
    for (long now = 100_000; now < 110_000; now += 100) {
      pauses.expect(now, 3, 0);
    }
    assertEquals(0, pauses.totalNanos(110_000));
  }

  @Test
  void fewerSendersAllowALongerSilence() {
    pauses.onMessage(1_000);
    pauses.expect(1_000, 4, 1);
    assertEquals(0, pauses.totalNanos(7_000));
    assertEquals(6_001, pauses.totalNanos(7_001));
  }

  @Test
  void permanentIsolationCountsOnlyUpToALimit() {
    long minute = Duration.ofSeconds(60).toNanos();
    pauses.onMessage(0);
    assertEquals(minute, pauses.totalNanos(2 * minute));
  }

  @Test
  void switchedOffNothingIsAStall() {
    PauseDetector off = new PauseDetector(Long.MAX_VALUE, Long.MAX_VALUE);
    assertEquals(0, off.fired(1_000_000, 0));
    off.onMessage(0);
    assertEquals(0, off.totalNanos(1_000_000));
  }
}
