package dev.dcore.sim.product;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.Campaign;
import dev.dcore.sim.product.ProductScenario.Settings;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the whole product provides the guarantees stated in the manual.
@Tag("slow")
@Tag("soak")
class ProductScenarioTest {
  private static ProductScenario swarm(long seed) {
    return new ProductScenario(Settings.swarm(seed, 3), RunChoices.plain()).withPreemption();
  }

  @Test
  void withEverythingOnEachActivitySucceeds() {
    List<String> preemptions = new ArrayList<>();
    Observer notes =
        new Observer() {
          @Override
          public void preempted(SimProcess process, String words) {
            preemptions.add(words);
          }
        };
    Settings settings = new Settings(1, 3, Duration.ofSeconds(8).toNanos(), 0, false);

    RunResult result =
        new ProductScenario(settings, RunChoices.plain())
            .withPreemption()
            .run(simulation -> simulation.observe(Observer.both(simulation.observer(), notes)));

    assertTrue(preemptions.stream().anyMatch(each -> each.contains(" at NodeLoop.java:")));
    assertEquals(List.of(), result.violations());
    Map<?, ?> work = assertInstanceOf(Map.class, result.figures().get("work"));
    assertEquals(27, work.size(), work.toString());
    assertFalse(work.containsValue(0), work.toString());
  }

  /// Regression seeds for `./dcore sim cluster --nodes 3 --swarm`. Add every seed that fails in
  /// `soak`. A code change can alter a seed's schedule, so each bug also needs a dedicated test.
  @ParameterizedTest
  @ValueSource(
      longs = {
        960_000_033, // A node changes a setting before it votes on the key.
        960_000_067, // A worker is closed between taking a job and calling its handler.
        20_270_113, // A compare-and-set arrives before a new store has raised its command version.
        760_156, // A paused member declares a replaced one dead long after its successor has
        // joined.
      })
  void aSeedThatHasFailedPasses(long seed) {
    RunResult result = swarm(seed).run();

    assertEquals(List.of(), result.violations());
    Map<?, ?> faults = assertInstanceOf(Map.class, result.figures().get("faults"));
    assertTrue(faults.values().stream().allMatch(count -> (int) count >= 0), faults.toString());
  }

  /// The tests above are the short versions of this one.
  @Test
  @Tag("soak-only")
  void swarmsOfWorkloadsProceduresAndFaultsPass() {
    new Campaign()
        .scenario(10, "./dcore sim cluster --swarm --seed ", seed -> swarm(seed).run())
        .run(2, Campaign.replayOf(getClass()), seed -> FullDisks.run(swarm(seed)))
        .assertEveryFaultHappened();
  }
}
