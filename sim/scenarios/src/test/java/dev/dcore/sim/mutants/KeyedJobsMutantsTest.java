package dev.dcore.sim.mutants;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Bugs in the order of jobs with a key. A run with workers must detect each one.
@Tag("slow")
@Tag("soak")
class KeyedJobsMutantsTest {
  private static final String QUEUE = "kernel/src/main/java/dev/dcore/kernel/internal/store/queue/";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "newest-job-of-a-key-runs-next",
              QUEUE + "JobKeys.java",
              "List<Entry> next = state.list(rest, 1, Order.ASCENDING);",
              "List<Entry> next = state.list(rest, 1, Order.DESCENDING);",
              1),
          new Mutant(
              "successor-goes-behind-the-jobs-of-its-key",
              QUEUE + "QueueState.java",
              "boolean inheritsPlace = replaced != null && isFirstOf(key, replaced);",
              "boolean inheritsPlace = false;",
              1),
          new Mutant(
              "jobs-of-a-key-run-at-the-same-time",
              QUEUE + "QueueState.java",
              "if (!job.heldBack()) {",
              "if (true) {",
              1));

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, KeyedJobsRun.class));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
  }
}
