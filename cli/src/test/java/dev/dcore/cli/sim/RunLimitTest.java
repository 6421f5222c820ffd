package dev.dcore.cli.sim;

import static java.lang.Thread.State.RUNNABLE;
import static java.lang.Thread.State.TIMED_WAITING;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.service.Trial;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class RunLimitTest {
  @Test
  void anEndlessLoopOfAProgramIsStoppedAtItsLine(@TempDir Path directory) throws Exception {
    Path source = directory.resolve("Spin.java");
    Files.writeString(source, "void main() {\n  while (true) {}\n}\n");

    try (RunLimit limit =
        new RunLimit(
            SourceFile.load(source),
            Preemption.NONE,
            Duration.ofHours(1),
            Duration.ofMillis(100))) {
      FileRun run = limit.run(new Trial(1, 0, FaultChoice.DRAWN, _ -> {}));

      assertTrue(run.timedOut());
      assertEquals(
          "Spin.java:2: the run is stuck: no virtual time has passed for 100ms", run.why());
    }
  }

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
