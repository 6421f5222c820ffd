package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.ProjectRoot;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The tests for every zoo (a set of mutants): the general invariants must kill each mutant, and
/// the zoo's page must list them all. [Zoo#tried] selects the mutants to run.
@Tag("slow")
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ZooTest {
  private final ZooTable table;
  private final List<Mutant> mutants;
  private final Class<? extends LongFunction<List<String>>> run;

  /// @param run must detect each mutant with its recorded seed or one of the fallback seeds
  ZooTest(ZooTable table, List<Mutant> mutants, Class<? extends LongFunction<List<String>>> run) {
    this.table = table;
    this.mutants = mutants;
    this.run = run;
  }

  List<Mutant> mutants() {
    return mutants;
  }

  List<Mutant> tried() {
    return Zoo.tried(mutants);
  }

  Class<? extends LongFunction<List<String>>> run(Mutant mutant) {
    return run;
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void hasItsLineInTheCode(Mutant mutant) {
    String source = MutantCompiler.read(ProjectRoot.find().resolve(mutant.source()));

    assertNotEquals(source.strip(), MutantCompiler.mutate(mutant, source).strip());
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isKilledByAGeneralInvariant(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, run(mutant)));
  }

  /// The page must have the expected text and list the current mutants in order. Its seed counts
  /// are regenerated only on request.
  @Test
  void theTableTellsOfAll() {
    table.rewriteIfAsked(mutants);

    assertEquals(mutants.stream().map(Mutant::name).toList(), table.told());
    assertTrue(table.read().startsWith(table.head() + "\n" + table.written()), table.file());
    assertTrue(table.read().endsWith(table.tail()), table.file());
  }

  /// Shows that the kills are caused by the mutations and not by the class loader.
  @Test
  void codeWithoutAMistakePassesThroughTheSameLoader() {
    for (var each : mutants.stream().map(this::run).distinct().toList()) {
      Zoo.passes(tried().stream().filter(mutant -> run(mutant) == each).toList(), each);
    }
  }
}
