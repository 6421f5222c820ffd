package dev.dcore.sim.mutants;

import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import java.util.List;

/// Mutants of the guarantees of schedules.
class ScheduleMutantsTest extends ScenarioMutantsTest {
  private static final String SCHEDULES =
      "node/src/main/java/dev/dcore/node/internal/coordination/schedules/";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "claims-a-tick-that-has-run",
              SCHEDULES + "RunHistory.java",
              "if (latest.isBefore(tick)) {",
              "if (!latest.isAfter(tick)) {",
              3),
          new Mutant(
              "hands-a-schedule-over-during-a-run",
              SCHEDULES + "Term.java",
              "ended = true;",
              "ended = true; Thread.startVirtualThread(grant::close);",
              1),
          new Mutant(
              "does-not-fence-a-scheduled-task", SCHEDULES + "Term.java", "grant.own();", "", 85),
          new Mutant(
              "ends-a-schedule-after-a-failure",
              SCHEDULES + "ScheduleRunner.java",
              "return false;",
              "while (!stop.hasBegun()) { scheduler.pause(POLL); } return false;",
              3));

  /// One run of the whole product with only a schedule. [Zoo] reloads it for each mutant.
  public static final class Run extends ScenarioRun {
    public Run() {
      super(false);
    }

    @Override
    RunResult run(long seed, RunChoices log) {
      return FocusedRun.ofSchedules(seed, log);
    }
  }

  ScheduleMutantsTest() {
    super(MUTANTS, Run.class);
  }
}
