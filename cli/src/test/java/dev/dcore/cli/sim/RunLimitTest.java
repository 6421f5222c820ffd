package dev.dcore.cli.sim;

import static java.lang.Thread.State.RUNNABLE;
import static java.lang.Thread.State.TIMED_WAITING;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RunLimitTest {
  @Test
  void aRunThatWaitsForAProcessorIsNotBlamed() {
    assertFalse(RunLimit.stands(ofSeconds(30), ofSeconds(1), RUNNABLE));
  }

  @Test
  void aRunThatLoopsOrSleepsIsStoppedAfterFiveSeconds() {
    assertFalse(RunLimit.stands(ofSeconds(4), ofSeconds(4), RUNNABLE));
    assertTrue(RunLimit.stands(ofSeconds(6), ofSeconds(3), RUNNABLE));
    assertFalse(RunLimit.stands(ofSeconds(4), ZERO, TIMED_WAITING));
    assertTrue(RunLimit.stands(ofSeconds(6), ZERO, TIMED_WAITING));
  }

  @Test
  void aRunThatWaitsInNativeCodeIsStoppedAfterAMinute() {
    assertTrue(RunLimit.stands(ofSeconds(61), ZERO, RUNNABLE));
  }
}
