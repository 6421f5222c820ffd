package dev.dcore.sim.mutants;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Classic bugs in job queues. A run with workers must detect each one.
@Tag("slow")
@Tag("soak")
class QueueMutantsTest {
  private static final String STATE =
      "kernel/src/main/java/dev/dcore/kernel/internal/store/queue/QueueState.java";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "late-worker-ends-the-job-of-another",
              STATE,
              "return job != null && taken != 0 && job.taken() == taken ? job : null;",
              "return job;",
              1),
          new Mutant(
              "job-that-a-worker-has-is-given-to-the-next",
              STATE,
              "return new KeyRange(order(queue, dead, 0, 0), order(queue, dead, nowNanos + 1, 0));",
              "return new KeyRange(order(queue, dead, 0, 0), order(queue, dead, nowNanos * 2, 0));",
              7),
          new Mutant(
              "id-of-a-finished-job-is-forgotten",
              STATE,
              "rememberFinishedId(id(ack.queue(), job.id()));",
              "var _ = state.erase(id(ack.queue(), job.id()));",
              1));

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, QueueRun.class));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
  }
}
