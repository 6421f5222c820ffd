package dev.dcore.kernel.internal.membership.swim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LocalHealthTest {
  private final LocalHealth health = new LocalHealth(7);

  @Test
  void aHealthyNodeUsesTheConfiguredTimeouts() {
    assertEquals(500, health.scale(500));
  }

  @Test
  void eachLocalFaultRaisesTheScoreAndEachAckLowersIt() {
    health.onSuspicionRefuted();
    health.onProbeFailedWithoutNacks();
    assertEquals(1_500, health.scale(500));
    health.onProbeSucceeded();
    assertEquals(1_000, health.scale(500));
  }

  @Test
  void aFailureThatAllRelaysNackDoesNotRaiseTheScore() {
    health.onProbeFailed(0);
    assertEquals(0, health.score());
    health.onProbeFailed(2);
    assertEquals(2, health.score());
  }

  @Test
  void theScoreIsBounded() {
    health.onProbeSucceeded();
    assertEquals(0, health.score());
    for (int i = 0; i < 20; i++) {
      health.onSuspicionRefuted();
    }
    assertEquals(7, health.score());
  }

  @Test
  void switchedOffItChangesNothing() {
    LocalHealth off = new LocalHealth(0);
    off.onProbeFailed(3);
    off.onPaused();
    assertEquals(500, off.scale(500));
  }
}
