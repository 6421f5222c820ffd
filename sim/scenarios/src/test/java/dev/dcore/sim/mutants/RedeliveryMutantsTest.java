package dev.dcore.sim.mutants;

import dev.dcore.sim.program.RedeliveryRun;
import java.util.List;

/// Mutants of the code that skips a message, fails a job, or undoes a take that commits late.
final class RedeliveryMutantsTest extends ScenarioMutantsTest {
  private static final String KERNEL = "kernel/src/main/java/dev/dcore/kernel/internal/store/";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "skip-passes-the-next-message-too",
              KERNEL + "topic/TopicState.java",
              "write(skip.topic(), before.dismissed(skip.number() + 1));",
              "write(skip.topic(), before.dismissed(skip.number() + 2));",
              1),
          new Mutant(
              "late-worker-overwrites-the-last-failure",
              KERNEL + "queue/QueueState.java",
              "if (findHeld(fail.queue(), fail.number(), fail.taken()) != null) {",
              "if (true) {",
              1),
          new Mutant(
              "late-take-keeps-its-jobs",
              "node/src/main/java/dev/dcore/node/internal/messaging/queue/LateTakes.java",
              "List<TakenJob> jobs = TakenJob.allOf(take.queue(), taken);",
              "List<TakenJob> jobs = List.of();",
              1));

  RedeliveryMutantsTest() {
    super(MUTANTS, RedeliveryRun.class);
  }
}
