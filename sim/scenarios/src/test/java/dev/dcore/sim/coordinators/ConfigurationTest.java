package dev.dcore.sim.coordinators;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.junit.Run;
import dev.dcore.sim.junit.Seeds;
import java.util.List;
import org.junit.jupiter.api.Tag;

/// Tests programs that share a configuration.
@Tag("soak")
@Tag("slow")
class ConfigurationTest {
  @Seeds(16)
  void underFaultsAllHaveTheSameAndNothingThatOneRefused(Run run) {
    var result = ConfigurationRun.run(run.seed(), run.log());
    assertEquals(List.of(), result.violations());
    assertTrue(
        (long) result.figures().get(ConfigurationRun.CHANGES) > 0, "some changes took effect");
  }

  /// The long version of the test above.
  @Seeds(value = 60, first = 1_001)
  @Tag("soak-only")
  void andForManyMoreSeeds(Run run) {
    underFaultsAllHaveTheSameAndNothingThatOneRefused(run);
  }
}
