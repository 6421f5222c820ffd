package dev.dcore.checks.agents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three agents serve jetcd under all faults and thread preemption. Even one seed is too slow for
/// `check`, which relies on `ProductScenarioTest` and `EtcdScenarioTest` to simulate whole nodes.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
class SimulatedAgentsIT {
  private static final Duration TIME =
      Duration.ofSeconds(Integer.getInteger("dcore.agents.seconds", 600));

  /// In the first JVM, the repeated seed runs after other seeds. In the second, it runs alone.
  @Test
  void freshSeedsPassAndTheLastRepeatsInAnotherJvm() throws Exception {
    List<String> runs = Seeded.pass(Soak.FRESH_SEED, TIME, "");

    long last = Soak.FRESH_SEED + runs.size() - 1;
    assertEquals(List.of(runs.getLast()), Seeded.pass(last, Duration.ZERO, ""));
  }

  /// Uses a mutant to show that the checker can fail.
  @Test
  void agentsThatDoNotWriteTheirLogsLoseAcknowledgedWrites(@TempDir Path classes)
      throws IOException {
    LyingDisk.writeTo(classes);
    String jars = classes + File.pathSeparator + Seeded.JARS;

    String why =
        Seeded.attempt(1, jars, cluster -> cluster.losePowerAfter(LyingDisk.HONEST.plusSeconds(3)))
            .why();

    assertTrue(why.contains("has lost the acknowledged writes"), why);
  }
}
