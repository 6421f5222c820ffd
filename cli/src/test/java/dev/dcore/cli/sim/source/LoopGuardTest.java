package dev.dcore.cli.sim.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.campaign.runner.Dialect;
import dev.dcore.sim.campaign.runner.Draws;
import dev.dcore.sim.campaign.runner.RunLimit;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.service.Trial;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class LoopGuardTest {
  @Test
  void anEndlessLoopOfAProgramIsStoppedAtItsLine(@TempDir Path directory) throws Exception {
    Path source = directory.resolve("Spin.java");
    Files.writeString(source, "void main() {\n  while (true) {}\n}\n");

    try (RunLimit limit =
        new RunLimit(
            new TargetPlan(
                SourceFile.load(source).target(),
                Dialect.COMMAND,
                "",
                0,
                FaultChoice.DRAWN,
                Preemption.NONE,
                Draws.ALL),
            Duration.ofHours(1),
            Duration.ofMillis(100))) {
      RunResult run = limit.run(new Trial(1, 0, FaultChoice.DRAWN, _ -> {}));

      assertTrue(run.timedOut());
      assertEquals(
          "Spin.java:2: the run is stuck: no virtual time has passed for 100ms", run.failure());
    }
  }
}
