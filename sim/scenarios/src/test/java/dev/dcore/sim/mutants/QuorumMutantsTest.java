package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.consensus.ZoneLossRun;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Under a two-zone quorum policy, losing a whole zone loses no acknowledged write. The mutant
/// shows that this depends on the policy.
@Tag("slow")
@Tag("soak")
class QuorumMutantsTest {
  private static final int SEEDS = 5;

  private static final String REPLICATION =
      "kernel/src/main/java/dev/dcore/kernel/internal/raft/Replication.java";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "majority-is-enough-for-any-policy",
              REPLICATION,
              "replica.commitTo(capByPolicy(quorumIndex));",
              "replica.commitTo(quorumIndex);",
              1));

  @Test
  void acknowledgedWritesSurviveTheLossOfAZone() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      assertEquals(List.of(), new ZoneLossRun().apply(seed), "seed " + seed);
    }
  }

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, ZoneLossRun.class));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
  }
}
