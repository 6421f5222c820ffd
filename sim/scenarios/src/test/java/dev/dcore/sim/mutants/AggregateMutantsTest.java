package dev.dcore.sim.mutants;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutants of aggregation. A run under faults must detect each one.
@Tag("slow")
@Tag("soak")
class AggregateMutantsTest {
  private static final String PACKAGE =
      "kernel/src/main/java/dev/dcore/kernel/internal/protocols/aggregation/";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "answers-with-the-callers-own-branch",
              PACKAGE + "Aggregation.java",
              "Table table = subtreeTotal(request.level).shifted(-host.nowNanos());",
              "Table table = subtreeTotal(request.level - 1).shifted(-host.nowNanos());",
              1),
          new Mutant(
              "keeps-a-dead-members-share",
              PACKAGE + "Aggregation.java",
              "branches.computeIfPresent(level(self, id), (_, branch) -> branch.without(id));",
              "",
              9),
          new Mutant(
              "reports-the-age-of-the-newest-sample",
              PACKAGE + "Series.java",
              "sampledNanos - other.sampledNanos < 0 ? sampledNanos : other.sampledNanos,",
              "Math.max(sampledNanos, other.sampledNanos),",
              1));

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, AggregateRun.class));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
  }
}
