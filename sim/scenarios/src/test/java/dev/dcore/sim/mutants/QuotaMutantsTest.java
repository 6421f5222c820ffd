package dev.dcore.sim.mutants;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutants of quota accounting. A seeded history must detect each one.
@Tag("slow")
@Tag("soak")
class QuotaMutantsTest {
  private static final String STORE = "kernel/src/main/java/dev/dcore/kernel/internal/store/";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "write-ahead-of-the-count-is-charged-twice",
              STORE + "QuotaLedger.java",
              "charge.countedGrowth += charge.quota.hasCounted(after.key()) ? growth : 0;",
              "charge.countedGrowth += growth;",
              1),
          new Mutant(
              "transaction-is-checked-by-its-last-key",
              STORE + "QuotaLedger.java",
              "charge.growth += growth;",
              "charge.growth = growth;",
              1),
          new Mutant(
              "restart-forgets-the-quotas",
              STORE + "ReplicatedState.java",
              "quotas.load(reader());",
              "journal.load();",
              1));

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, QuotaRun.class));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
  }
}
