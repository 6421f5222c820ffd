package dev.dcore.sim.mutants;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutants of shared configuration. A run of programs that validate changes must detect each one.
@Tag("slow")
@Tag("soak")
class ConfigurationMutantsTest {
  private static final String KEY =
      "kernel/src/main/java/dev/dcore/kernel/internal/recipes/configuration/ConfigurationKey.java";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "verdict-on-an-earlier-change-counts-for-the-next",
              KEY,
              "} else if (stored.verdict.change() != proposed.id()) {",
              "} else if (stored.verdict.change() == 0) {",
              1),
          new Mutant(
              "program-that-begins-to-judge-does-not-change-the-state",
              KEY,
              "compares.add(KvCompare.revisionIs(ConfigurationKeys.state(name), revision));",
              ";",
              1),
          new Mutant(
              "refusal-is-told-though-an-earlier-attempt-may-succeed",
              KEY,
              "listener.failed(each, attempts > 1 ? ErrorCode.INDETERMINATE : code, reason);",
              "listener.failed(each, code, reason);",
              1));

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, SettingsRun.class));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
  }
}
