package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Bugs of release 0.5 that only repeated deployments show. [YearRun] must detect each one.
@Tag("slow")
@Tag("soak")
class YearMutantsTest {
  private static final String KERNEL = "kernel/src/main/java/dev/dcore/kernel/internal/";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "merges-with-a-stranger-at-the-address-of-a-seed",
              KERNEL + "node/ClusterIdGuard.java",
              "return ids.isEstablished() || met.isPresent() ? offer(met) : null;\n"
                  + "return ids.isEstablished() && other.ids().isEstablished();",
              "return null;\nreturn false;",
              1),
          new Mutant(
              "restarts-a-long-ttl-under-each-leader",
              KERNEL + "store/LeaseDeadlines.java",
              "start(nowNanos, entry, LeaseCheckpoint.ageNanos(entry, state));",
              "start(nowNanos, entry, 0);",
              1),
          new Mutant(
              "restarts-the-ages-of-former-members-with-each-process",
              KERNEL + "membership/former/FormerMembers.java",
              "swim.backdate(departure.id(), state, nowNanos - departure.ageNanos());",
              "",
              1));

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  /// These bugs need no rare schedule, so there are no fallback seeds.
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    List<String> violations = ScaledTimers.load(mutant, YearRun.class).apply(mutant.seed());

    assertTrue(
        violations.stream().anyMatch(each -> FixedMutants.kills(mutant, each)),
        mutant.name() + " survived");
    System.out.println(new Zoo.Killed(mutant, mutant.seed(), 1, violations.getFirst()));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
  }
}
