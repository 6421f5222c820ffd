package dev.dcore.checks.agents;

import dev.dcore.checks.released.Release;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Soak;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Agents that run the jars of a release are replaced one by one with this build, under load,
/// faults and preemption. `RollingUpgradeIT` is the form for `check`, on real processes.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
class SimulatedUpgradeIT {
  private static final Duration TIME =
      Duration.ofSeconds(Integer.getInteger("dcore.agents.seconds", 150));

  @ParameterizedTest
  @ValueSource(strings = {"0.3", "0.4", "0.5", "0.6"})
  @Needs("git")
  void freshSeedsPass(String version) throws Exception {
    var _ = Seeded.pass(Soak.FRESH_SEED, TIME, Seeded.jarsOf(Release.of(version).root()));
  }
}
