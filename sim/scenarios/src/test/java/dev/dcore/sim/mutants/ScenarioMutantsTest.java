package dev.dcore.sim.mutants;

import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The base class for tests whose mutants must all be detected by one scenario.
@Tag("slow")
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ScenarioMutantsTest {
  private final List<Mutant> mutants;
  private final Class<? extends LongFunction<List<String>>> run;

  /// @param run must detect each mutant with its recorded seed or one of the fallback seeds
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

  /// The scenario's own test is the short version of this one.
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
