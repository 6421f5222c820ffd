package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.testing.Soak;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A cluster survives daily deployments, and does not grow.
@Tag("slow")
@Tag("soak")
class YearTest {
  @Test
  void tenDaysPass() {
    assertPasses(YearRun.class);
  }

  @Test
  @Tag("soak-only")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void theWholeYearPasses() {
    assertPasses(YearRun.Whole.class);
  }

  private static void assertPasses(Class<? extends ScenarioRun> run) {
    assertEquals(
        List.of(),
        ScaledTimers.load(run).apply(Soak.FRESH_SEED),
        "replay with -Ddcore.seeds.fresh=" + Soak.FRESH_SEED);
  }
}
