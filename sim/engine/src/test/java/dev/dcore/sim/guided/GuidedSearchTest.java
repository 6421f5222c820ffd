package dev.dcore.sim.guided;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.consensus.RaftTrace;
import dev.dcore.kernel.consensus.Role;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class GuidedSearchTest {
  private static final long SECOND_NANOS = 1_000_000_000;

  /// One seed in 8^8, or 17 million, opens the lock.
  private static final int DIGITS = 8;

  private static final int RUNS = 3_000;

  /// A combination lock that is dialled at one digit a second, and fails the run when it opens.
  private static boolean staysShut(Variant variant, Coverage coverage, IntConsumer progress) {
    Simulation simulation =
        new Simulation(variant.seed(), RunChoices.plain().forked(variant.forks()), false);
    coverage.watch(simulation);
    Choice dial = simulation.choices("lock").choice("digit");
    int right = 0;
    for (int digit = 0; digit < DIGITS; digit++) {
      simulation.runFor(SECOND_NANOS);
      if (dial.below(DIGITS) == digit && right == digit) {
        progress.accept(++right);
      }
    }
    return right < DIGITS;
  }

  private static GuidedSearch.Status search(int threads) {
    return GuidedSearch.run(
        1,
        RUNS,
        threads,
        (variant, coverage) -> staysShut(variant, coverage, coverage::branched),
        _ -> true);
  }

  @Test
  void findsWhatMillionsOfSeedsMissAndTheFindReplays() {
    Variant found = search(2).failure().orElseThrow();

    assertFalse(staysShut(found, new Coverage(0), _ -> {}));
  }

  @Test
  void withoutStatesItTriesNewSeedsUpToItsLimit() {
    GuidedSearch.Status end =
        GuidedSearch.run(
            1, 100, 2, (variant, coverage) -> staysShut(variant, coverage, _ -> {}), _ -> true);

    assertEquals(new GuidedSearch.Status(100, 0, 0, Optional.empty()), end);
  }

  @Test
  void theSameSearchRepeatsOnSeveralThreads() {
    assertEquals(search(3), search(3));
  }

  @Test
  void endsWhenItsCallerSaysSo() {
    assertEquals(7, GuidedSearch.run(1, RUNS, 2, (_, _) -> true, at -> at.runs() < 7).runs());
  }

  @Test
  void whatARunThrowsReachesTheCaller() {
    IllegalStateException thrown = new IllegalStateException();
    GuidedSearch.Run run =
        (_, _) -> {
          throw thrown;
        };

    assertSame(
        thrown,
        assertThrows(RuntimeException.class, () -> GuidedSearch.run(1, RUNS, 2, run, _ -> true)));
  }

  @Test
  void runsThatDifferOnlyInNodesAndNumbersReachTheSameStates() {
    assertTrue(states(0, 1, 1).size() > 1);
    assertEquals(states(0, 1, 1), states(1, 7, 7));
  }

  /// The coverage states reached by two nodes, one a leader and the other a candidate.
  private static Set<Integer> states(int leader, long leaderTerm, long candidateTerm) {
    Simulation simulation = new Simulation(1, RunChoices.plain(), false);
    List<SimProcess> nodes =
        List.of(simulation.add("test", "n1", List.of()), simulation.add("test", "n2", List.of()));
    Coverage coverage = new Coverage(0);
    coverage.watch(simulation);
    nodes.get(leader).traced(role(Role.LEADER, leaderTerm));
    nodes.get(1 - leader).traced(role(Role.CANDIDATE, candidateTerm));
    return coverage.reached().stream().map(Coverage.Reached::slot).collect(Collectors.toSet());
  }

  private static TraceEvent role(Role role, long term) {
    return new RaftTrace.RoleChanged(role, term, new NodeId(1, term));
  }
}
