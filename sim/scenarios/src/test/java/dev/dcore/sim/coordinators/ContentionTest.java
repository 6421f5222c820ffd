package dev.dcore.sim.coordinators;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.internal.coordinators.MemoryStore;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.sim.coordinators.ContentionScenario.Settings;
import dev.dcore.sim.junit.Run;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests programs that contend for locks in one store.
@Tag("slow")
class ContentionTest {
  /// The limit per grant: enqueue, read, watch, reread and release, plus a share of the requests of
  /// programs that are still waiting at the end.
  private static final long REQUESTS_MAX = 9;

  @Seeds(24)
  void underFaultsEachGetsItsTurnAndNoMoreAtOnceThanMay(Run run) {
    var result = new ContentionScenario(Settings.of(run.seed()), run.log()).run();
    assertEquals(List.of(), result.violations());
  }

  /// The long version of the test above.
  @Seeds(value = 100, first = 1_001)
  @Tag("soak-only")
  void andForManyMoreSeeds(Run run) {
    underFaultsEachGetsItsTurnAndNoMoreAtOnceThanMay(run);
  }

  @Seeds(16)
  void underFaultsAFullSemaphoreKeepsItsBoundAndStarvesNobody(Run run) {
    var result = new ContentionScenario(Settings.ofCrowd(run.seed()), run.log()).run();
    assertEquals(List.of(), result.violations());
  }

  @Test
  void aStepOfASessionThatThrowsIsReported() {
    Duty broken =
        new Duty() {
          @Override
          public void onKey(KvItem item) {}

          @Override
          public void review(long nowNanos, Writes writes) {
            throw new ArithmeticException("a mistake");
          }
        };
    Simulated.Program main =
        () -> {
          var _ = new LinearizableStore(new MemoryStore(), "one").control(KeyRange.ALL, broken);
          Thread.sleep(Duration.ofSeconds(1));
        };

    AssertionError failure = assertThrows(AssertionError.class, () -> Simulated.run(1, main));

    assertTrue(failure.getMessage().contains("a mistake"), failure.getMessage());
  }

  /// The long version of the test below.
  @Test
  @Tag("soak")
  @Tag("soak-only")
  void moreContendersThanTheServerHasWatchesAllGetTheirTurn() {
    var scenario = new ContentionScenario(new Settings(1, 530, 0, false), RunChoices.plain());
    assertEquals(List.of(), scenario.run().violations());
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 500})
  void aHandoverCostsTheSameHoweverManyWait(int programs) {
    var scenario = new ContentionScenario(new Settings(1, programs, 0, false), RunChoices.plain());
    RunResult result = scenario.run();
    assertEquals(List.of(), result.violations());
    long requests = (long) result.figures().get(ContentionScenario.REQUESTS);
    assertTrue(requests <= REQUESTS_MAX, requests + " requests for each grant");
  }
}
