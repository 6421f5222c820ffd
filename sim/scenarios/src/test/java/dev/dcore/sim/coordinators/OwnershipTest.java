package dev.dcore.sim.coordinators;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.coordinators.ResourceScenario.Settings;
import dev.dcore.sim.junit.Run;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.RunChoices;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests how members place and run resources.
@Tag("soak")
@Tag("slow")
class OwnershipTest {
  @Seeds(8)
  void underFaultsEachHasOneOwnerAndAllAgree(Run run) {
    var result = new ResourceScenario(Settings.of(run.seed()), run.log()).run();
    assertEquals(List.of(), result.violations());
  }

  /// The long version of the test above.
  @Seeds(value = 30, first = 1_001)
  @Tag("soak-only")
  void andForManyMoreSeeds(Run run) {
    underFaultsEachHasOneOwnerAndAllAgree(run);
  }

  /// `-Ddcore.claims=N` claims N names.
  @Test
  void aNameThatFiveMembersClaimAtOnceHasOneOwnerEverywhere() {
    int claims = Integer.getInteger("dcore.claims", 300);
    long faults = Duration.ofSeconds(20).toNanos();
    var scenario = new ResourceScenario(new Settings(1, 5, claims, faults), RunChoices.plain());
    assertEquals(List.of(), scenario.run().violations());
  }
}
