package dev.dcore.sim.campaign.runner;

import static java.lang.Thread.State.RUNNABLE;
import static java.lang.Thread.State.TIMED_WAITING;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.scenario.RunResult;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RunLimitTest {
  @Test
  void aRunThatWaitsForAProcessorIsNotBlamed() {
    assertFalse(RunLimit.isStuck(RunLimit.STALL_TIMEOUT, ofSeconds(30), ofSeconds(1), RUNNABLE));
  }

  @Test
  void aRunThatLoopsOrSleepsIsStoppedAfterFiveSeconds() {
    assertFalse(RunLimit.isStuck(RunLimit.STALL_TIMEOUT, ofSeconds(4), ofSeconds(4), RUNNABLE));
    assertTrue(RunLimit.isStuck(RunLimit.STALL_TIMEOUT, ofSeconds(6), ofSeconds(3), RUNNABLE));
    assertFalse(RunLimit.isStuck(RunLimit.STALL_TIMEOUT, ofSeconds(4), ZERO, TIMED_WAITING));
    assertTrue(RunLimit.isStuck(RunLimit.STALL_TIMEOUT, ofSeconds(6), ZERO, TIMED_WAITING));
  }

  @Test
  void aRunThatWaitsInNativeCodeIsStoppedAfterAMinute() {
    assertTrue(RunLimit.isStuck(RunLimit.STALL_TIMEOUT, ofSeconds(61), ZERO, RUNNABLE));
  }

  @Test
  void aDeadWatchdogFailsTheRunThatItCanNoLongerStop() {
    Error death = new StackOverflowError();
    Target.Running endless =
        new Target.Running() {
          @Override
          public RunResult run() {
            assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
            return null;
          }

          @Override
          public long virtualNanos() {
            throw death;
          }

          @Override
          public boolean isSimulatorBusy() {
            return false;
          }

          @Override
          public Thread worker() {
            return Thread.currentThread();
          }
        };

    var thrown =
        assertThrows(
            IllegalStateException.class, () -> RunLimit.once(_ -> "", endless, ZERO, ZERO));

    assertEquals(death, thrown.getCause());
  }

  @Test
  void aSlowRunIsNamedOnceAMinute() {
    var reminder = new RunLimit.Reminder("seed 7");

    assertEquals(
        List.of(
            "dcore: seed 7 has taken 1m for 0.060 s of virtual time; its timeout is 10m",
            "dcore: seed 7 has taken 2m for 0.125 s of virtual time; its timeout is 10m"),
        Stream.of(59L, 60L, 61L, 125L)
            .flatMap(
                real -> reminder.after(ofSeconds(real), real * 1_000_000, ofSeconds(600)).stream())
            .toList());
  }
}
