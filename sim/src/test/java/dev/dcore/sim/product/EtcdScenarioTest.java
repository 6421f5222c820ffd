package dev.dcore.sim.product;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.dcore.sim.Campaign;
import dev.dcore.sim.product.ProductScenario.Settings;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.ScenarioResult;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the etcd API provides etcd's guarantees.
@Tag("slow")
@Tag("soak")
class EtcdScenarioTest {
  private static ScenarioResult run(Settings settings) {
    return ProductScenario.ofEtcd(settings, RunChoices.plain()).withPreemption().run();
  }

  @Test
  void withAllFaultsEachActivitySucceedsAndWatchesGetEvents() {
    ScenarioResult result = run(Settings.of(1, 3));

    assertEquals(List.of(), result.violations());
    Map<?, ?> work = assertInstanceOf(Map.class, result.figures().get("work"));
    assertEquals(7, work.size(), work.toString());
    assertFalse(work.containsValue(0), work.toString());
  }

  /// The test above is the short version of this one. Only about one swarm in twenty fills a disk,
  /// so it needs many seeds to see every fault.
  @Test
  @Tag("soak-only")
  void swarmsOfProceduresAndFaultsPass() {
    new Campaign()
        .scenario(30, "./dcore sim etcd --swarm --seed ", seed -> run(Settings.swarm(seed, 3)))
        .assertEveryFaultHappened();
  }
}
