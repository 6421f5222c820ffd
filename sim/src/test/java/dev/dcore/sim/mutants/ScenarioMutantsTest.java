package dev.dcore.sim.mutants;

import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutants that one scenario has to find.
@Tag("slow")
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ScenarioMutantsTest {
  private final List<Mutant> mutants;
  private final Class<? extends LongFunction<List<String>>> run;

  /// @param run has to find each mutant at its recorded seed, or soon after it
  ScenarioMutantsTest(List<Mutant> mutants, Class<? extends LongFunction<List<String>>> run) {
    this.mutants = mutants;
    this.run = run;
  }

  List<Mutant> tried() {
    return Zoo.tried(mutants);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, run));
  }

  /// Its short form is the test of the scenario.
  @Test
  @Tag("soak-only")
  void theirSeedsPassWithoutThem() {
    Zoo.passes(mutants, run);
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    mutants.forEach(MutantCompiler::mutatedSource);
  }
}
