package dev.dcore.sim.campaign.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.base.Ending;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.explain.tracing.Tracer;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ShownRunTest {
  private static TargetPlan plan(Simulated.Program program) {
    return new TargetPlan(
        new ProgramTarget("Shop", (_, _, _) -> program),
        Dialect.COMMAND,
        "sim",
        TargetPlan.NODES_SET_BY_PROGRAM,
        FaultChoice.DRAWN,
        Preemption.NONE,
        Draws.ALL);
  }

  @Test
  void aRunThatWasStoppedAfterHoursIsReplayedToShowItsWaits() {
    TargetPlan plan = plan(() -> Thread.sleep(Duration.ofHours(5)));
    try (RunLimit limit = new RunLimit(plan, Duration.ofMinutes(5))) {
      RunResult stopped =
          limit.run(plan.trial(1)).failed(Ending.STOPPED, "the run takes too long", "");

      String text = ShownRun.replay(stopped, plan, limit).text(0);

      assertTrue(
          text.contains(
              "up to 600.000 s:\n  - main \"main\" waits in Thread.sleep at ShownRunTest.java"),
          text);
    }
  }

  @Test
  void aReplayThatTracingMakesTooSlowKeepsItsFailure() {
    TargetPlan plan =
        plan(
            () -> {
              while (Tracer.current() != null) {
                Thread.sleep(1);
              }
              throw new AssertionError("sold twice");
            });
    try (RunLimit ample = new RunLimit(plan, Duration.ofMinutes(5));
        RunLimit tight = new RunLimit(plan, Duration.ofMillis(300))) {
      RunResult failed = ample.run(plan.trial(1));

      assertEquals(failed.failure(), ShownRun.replay(failed, plan, tight).run().failure());
    }
  }
}
