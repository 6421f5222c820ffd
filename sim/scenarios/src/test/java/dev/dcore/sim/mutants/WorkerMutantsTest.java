package dev.dcore.sim.mutants;

import java.util.List;

/// Mutants of a worker that requests its next job while its acknowledgement is still in flight.
class WorkerMutantsTest extends ScenarioMutantsTest {
  private static final String WORKER =
      "node/src/main/java/dev/dcore/node/internal/messaging/queue/Worker.java";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "take-drops-its-acknowledgement",
              "kernel/src/main/java/dev/dcore/kernel/internal/store/queue/QueueState.java",
              "take.ack().ifPresent(this::ack);",
              "",
              1),
          new Mutant(
              "begins-the-next-job-after-a-failed-acknowledgement",
              WORKER,
              "case Outcome.Done _ -> endAttempt(() -> ackAndPoll(receipt));",
              "case Outcome.Done _ ->"
                  + " endAttempt(() -> ackAndPoll(receipt).exceptionally(_ -> false));",
              138),
          new Mutant(
              "strands-the-next-job-of-a-closed-worker",
              WORKER,
              "work(job, pending.sentNanos());",
              "if (!isClosed()) { work(job, pending.sentNanos()); }",
              1));

  WorkerMutantsTest() {
    super(MUTANTS, BusyWorkersRun.class);
  }
}
