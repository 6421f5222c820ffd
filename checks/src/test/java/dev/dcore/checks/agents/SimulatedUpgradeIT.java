package dev.dcore.checks.agents;

import dev.dcore.checks.released.Release;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Soak;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Agents that run the jars of the latest release are replaced one by one with this build, under
/// load, faults and preemption. `RollingUpgradeIT` is the form for `check`, on real processes.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
class SimulatedUpgradeIT {
  private static final Duration TIME =
      Duration.ofSeconds(Integer.getInteger("dcore.agents.seconds", 150));

  @Test
  @Needs("git")
  void freshSeedsPass() throws Exception {
    var _ = Seeded.pass(Soak.FRESH_SEED, TIME, Seeded.jarsOf(Release.latest().root()));
  }
}
