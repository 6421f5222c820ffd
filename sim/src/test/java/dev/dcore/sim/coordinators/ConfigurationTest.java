package dev.dcore.sim.coordinators;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.junit.Run;
import dev.dcore.sim.junit.Seeds;
import java.util.List;

/// Programs that share a configuration.
class ConfigurationTest {
  @Seeds(80)
  void underFaultsAllHaveTheSameAndNothingThatOneRefused(Run run) {
    ConfigurationChecker checker = ConfigurationRun.run(run.seed(), run.log());
    assertEquals(List.of(), checker.violations());
    assertTrue(checker.changes() > 0, "some changes took effect");
  }
}
