package dev.dcore.sim.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultChoice.Strength;
import dev.dcore.sim.chaos.FaultKind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TrialTest {
  private static final Duration LONG = Duration.ofMinutes(3);

  private static Set<FaultKind> faults(FaultChoice choice, FaultKind... without) {
    SimulatedCluster cluster = new Trial(1, 3, choice, _ -> {}).start(Greetings::new);
    cluster.withoutFaults(without);
    cluster.runWithFaults(LONG);
    Set<FaultKind> happened = new TreeSet<>();
    cluster
        .faults()
        .forEach((kind, times) -> happened.addAll(times > 0 ? List.of(kind) : List.of()));
    return happened;
  }

  @Test
  void aChosenFaultHappensAloneEvenIfTheProtocolLeavesItOut() {
    FaultChoice pauses = new FaultChoice(List.of(FaultKind.PAUSE), Strength.HEAVY);

    assertEquals(Set.of(FaultKind.PAUSE), faults(pauses, FaultKind.PAUSE));
  }

  @Test
  void whatTheProtocolLeavesOutDoesNotHappen() {
    FaultChoice all = new FaultChoice(List.of(), Strength.HEAVY);
    FaultKind[] others =
        List.of(FaultKind.values()).stream()
            .filter(kind -> kind != FaultKind.LOSS)
            .toArray(FaultKind[]::new);

    assertEquals(Set.of(FaultKind.LOSS), faults(all, others));
  }

  @Test
  void aBuggifyPointCrashesOnlyAProtocolThatClaimsToSurviveIt() {
    long seed =
        LongStream.rangeClosed(1, 1_000)
            .filter(each -> crashesAtAPoint(each, FaultChoice.DRAWN))
            .findFirst()
            .orElseThrow();

    assertFalse(crashesAtAPoint(seed, FaultChoice.DRAWN, FaultKind.CRASH));
    assertFalse(crashesAtAPoint(seed, new FaultChoice(List.of(FaultKind.LOSS), Strength.LIGHT)));
    assertFalse(crashesAtAPoint(seed, new FaultChoice(List.of(), Strength.NONE)));
  }

  private static boolean crashesAtAPoint(long seed, FaultChoice choice, FaultKind... without) {
    SimulatedCluster cluster = new Trial(seed, 3, choice, _ -> {}).start(Greetings::new);
    cluster.withoutFaults(without);
    cluster.runWithFaults(LONG);
    return cluster.simulation().log().buggified().getOrDefault("crash-between-effects", 0) > 0;
  }

  @Test
  void strengthNoneInjectsNoFaults() {
    assertEquals(Set.of(), faults(new FaultChoice(List.of(), Strength.NONE)));
  }

  @Test
  void aGoalThatIsNotReachedInTimeFailsTheRun() {
    SimulatedCluster cluster = SimulatedCluster.start(1, 2, Greetings::new);
    cluster.eventually("time passes", LONG, () -> cluster.nowNanos() > 6_000_000_000L);

    RunFailed failed =
        assertThrows(
            RunFailed.class,
            () -> cluster.eventually("pigs fly", Duration.ofSeconds(2), () -> false));
    assertEquals("timed out after 2 s waiting until pigs fly", failed.why());
    assertTrue(failed.getMessage().startsWith("seed 1, 8.0"), failed.getMessage());
  }
}
