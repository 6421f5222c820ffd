package dev.dcore.sim.coordinators;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.junit.Run;
import dev.dcore.sim.junit.Seeds;
import java.util.List;
import org.junit.jupiter.api.Tag;

/// Tests agents that share a service catalogue.
@Tag("soak")
class CatalogueTest {
  @Seeds(16)
  void underFaultsAllComeToSeeTheSameAndNothingRemovedComesBack(Run run) {
    var scenario = new CatalogueScenario(CatalogueScenario.Settings.of(run.seed()), run.log());
    assertEquals(List.of(), scenario.run().violations());
  }

  /// The long version of the test above.
  @Seeds(value = 100, first = 1_001)
  @Tag("soak-only")
  void andForManyMoreSeeds(Run run) {
    underFaultsAllComeToSeeTheSameAndNothingRemovedComesBack(run);
  }
}
