package dev.dcore.sim.product;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.dcore.sim.Campaign;
import dev.dcore.sim.product.ProductScenario.Settings;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the etcd API provides etcd's guarantees.
@Tag("slow")
@Tag("soak")
class EtcdScenarioTest {
  private static ProductScenario scenario(Settings settings) {
    return ProductScenario.ofEtcd(settings, RunChoices.plain()).withPreemption();
  }

  @Test
  void withAllFaultsEachActivitySucceedsAndWatchesGetEvents() {
    RunResult result = scenario(Settings.of(1, 3)).run();

    assertEquals(List.of(), result.violations());
    Map<?, ?> work = assertInstanceOf(Map.class, result.figures().get("work"));
    assertEquals(7, work.size(), work.toString());
    assertFalse(work.containsValue(0), work.toString());
  }

  /// The test above is the short version of this one.
  @Test
  @Tag("soak-only")
  void swarmsOfProceduresAndFaultsPass() {
    new Campaign()
        .scenario(
            10, "./dcore sim etcd --swarm --seed ", seed -> scenario(Settings.swarm(seed, 3)).run())
        .run(
            2,
            Campaign.replayOf(getClass()),
            seed -> FullDisks.run(scenario(Settings.swarm(seed, 3))))
        .assertEveryFaultHappened();
  }
}
