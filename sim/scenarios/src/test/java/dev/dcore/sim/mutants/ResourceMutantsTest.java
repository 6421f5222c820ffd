package dev.dcore.sim.mutants;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutants of resource ownership. A run under faults must detect each one.
@Tag("slow")
@Tag("soak")
class ResourceMutantsTest {
  private static final String PACKAGE =
      "kernel/src/main/java/dev/dcore/kernel/internal/recipes/resources/";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "gives-a-resource-away-before-it-has-stopped",
              PACKAGE + "Hosting.java",
              "if (mustStop || local.giveUpReason != null || local.token != stored.fencingToken()) {",
              "if (mustStop) { local.stage = Stage.STOPPED; yield false; }"
                  + " if (local.token != stored.fencingToken()) {",
              2),
          new Mutant(
              "begins-to-count-owners-anew-after-a-deletion",
              PACKAGE + "Inventory.java",
              "return created + resource.epoch();",
              "return resource.epoch();",
              2));

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, ResourceRun.class));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
  }
}
