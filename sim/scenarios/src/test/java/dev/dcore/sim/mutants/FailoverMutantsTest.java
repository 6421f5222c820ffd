package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.Campaign;
import dev.dcore.sim.consensus.FailoverRun;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A refused connection triggers immediate failover from a killed leader, but no other elections.
@Tag("slow")
@Tag("soak")
class FailoverMutantsTest {
  /// `soak` multiplies this by ten, as it does for every test that chooses its seeds.
  private static final int SEEDS = Soak.size("dcore.failover.seeds", 5, 50);

  private static final String KERNEL = "kernel/src/main/java/dev/dcore/kernel/internal/";
  private static final String ELECTION = KERNEL + "raft/Election.java";
  private static final String DETECTOR = KERNEL + "node/LeaderExitDetector.java";

  /// With this mutant, only timeouts and membership events start elections.
  private static final Mutant WITHOUT_DETECTION =
      new Mutant("refused-connections-are-ignored", DETECTOR, "leader = newLeader;", ";", 2);

  private static final List<Mutant> MUTANTS =
      List.of(
          WITHOUT_DETECTION,
          new Mutant(
              "refused-voter-skips-the-pre-vote",
              ELECTION,
              "if (hasQuorum() || skipPreVote.fires()) {",
              "if (hasQuorum() || isAfterExit()) {",
              1),
          new Mutant(
              "voter-trusts-the-evidence-of-another",
              ELECTION,
              "boolean grants = eligible && !replica.inLeaderLease();",
              "boolean grants = eligible && !replica.leads();",
              1),
          new Mutant(
              "voters-campaign-together",
              ELECTION,
              "return others.contains(node) ? others.indexOf(node) : others.size() + 1;",
              "return 0;",
              2),
          new Mutant(
              "leader-that-answers-counts-as-exited",
              DETECTOR,
              "if (heardFromLeader) {",
              "if (false) {",
              1),
          new Mutant("every-refusal-starts-a-pre-vote", DETECTOR, "reported = true;", ";", 1));

  @Test
  void onlyALeaderThatIsKilledOrCutOffIsReplaced() {
    ParallelSeeds.check(
        ParallelSeeds.chosen(1, SEEDS),
        seed -> Campaign.replayOf(getClass()) + seed,
        seed -> assertEquals(List.of(), new FailoverRun().apply(seed)));
  }

  @Test
  void refusedConnectionsCauseNoMoreElectionsThanTimeoutsAlone() {
    Map<String, Integer> with = elections(new FailoverRun.Elections());
    Map<String, Integer> without =
        elections(Zoo.load(MutantCompiler.compile(WITHOUT_DETECTION), FailoverRun.Elections.class));

    String counts = "elections with detection " + with + ", without " + without;
    System.out.println(counts);
    assertFalse(without.isEmpty(), counts);
    assertTrue(sum(with) <= sum(without), counts);
  }

  /// Counts the elections across all seeds, by the fault that caused them.
  private static Map<String, Integer> elections(LongFunction<List<String>> run) {
    Map<String, Integer> counts = new TreeMap<>();
    for (List<String> causes : ParallelSeeds.run(ParallelSeeds.chosen(1, SEEDS), run)) {
      causes.forEach(cause -> counts.merge(cause, 1, Integer::sum));
    }
    return counts;
  }

  private static int sum(Map<String, Integer> counts) {
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, FailoverRun.class));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
  }
}
