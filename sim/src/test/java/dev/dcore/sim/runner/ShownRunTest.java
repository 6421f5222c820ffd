package dev.dcore.sim.runner;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.runtime.Preemption;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ShownRunTest {
  @Test
  void aRunThatWasStoppedAfterHoursIsReplayedToShowItsWaits() {
    Target sleeper =
        new ProgramTarget("Sleeper", (_, _, _) -> () -> Thread.sleep(Duration.ofHours(5)));
    TargetPlan plan =
        new TargetPlan(
            sleeper,
            Dialect.COMMAND,
            "sim",
            TargetPlan.NODES_SET_BY_PROGRAM,
            FaultChoice.DRAWN,
            Preemption.NONE,
            Draws.ALL);
    try (RunLimit limit = new RunLimit(plan, Duration.ofMinutes(5))) {
      RunResult stopped = limit.run(plan.trial(1)).stopped("the run takes too long");

      String text = ShownRun.replay(stopped, plan, limit).text(0);

      assertTrue(
          text.contains(
              "up to 600.000 s:\n  - main \"main\" waits in Thread.sleep at ShownRunTest.java"),
          text);
    }
  }
}
