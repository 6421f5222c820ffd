package dev.dcore.sim.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.service.Question;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.RunFailed;
import dev.dcore.sim.service.SimulatedCluster;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.shrink.Attempt;
import dev.dcore.sim.shrink.Shrink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScenarioTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration PERIOD = Duration.ofSeconds(4);
  private static final Duration HOUR = Duration.ofHours(1);

  private static final Nemesis CRASH_AND_PARTITION =
      faults -> {
        faults.inject(FaultKind.CRASH, faults.nodes().getLast(), HOUR);
        faults.isolate(List.of(faults.nodes().getFirst()), HOUR);
      };

  private static SimulatedCluster cluster(FaultChoice faults) {
    return new Trial(1, 3, faults, _ -> {}).start();
  }

  private static List<Integer> crashesAndPartitions(FaultChoice allowed) {
    SimulatedCluster cluster = cluster(allowed);
    cluster.run(new Scenario().nemesis(CRASH_AND_PARTITION).checker(List::of), PERIOD);
    return List.of(
        cluster.faults().get(FaultKind.CRASH), cluster.faults().get(FaultKind.PARTITION));
  }

  @Test
  void faultsEndBeforeTheCheckersRun() {
    SimulatedCluster cluster = cluster(FaultChoice.DRAWN);
    List<Boolean> healthy = new ArrayList<>();
    Runnable probe =
        () -> {
          healthy.add(cluster.nodes().getLast().running());
          healthy.add(cluster.simulation().network().passes(0, 1));
        };

    cluster.run(
        new Scenario()
            .nemesis(CRASH_AND_PARTITION)
            .workload(timeline -> timeline.after(SECOND, probe))
            .checker(
                () -> {
                  probe.run();
                  return List.of();
                }),
        PERIOD);

    assertEquals(List.of(false, false, true, true), healthy);
  }

  @Test
  void aSecondRunHasItsOwnDraws() {
    List<String> scopes = List.of("chaos/", "operator/", "clients/");
    RunChoices log =
        new RunChoices(
            _ -> false,
            label -> scopes.stream().anyMatch(label::startsWith) && !label.contains("swarm"));
    FaultChoice heavy = new FaultChoice(List.of(FaultKind.PAUSE), FaultChoice.Strength.HEAVY);
    SimulatedCluster cluster = new Trial(1, 2, heavy, log, _ -> {}).start();
    Scenario scenario =
        new Scenario()
            .workload(timeline -> timeline.repeat(SECOND, _ -> {}))
            .nemesis(Nemesis.RANDOM)
            .nemesis(faults -> faults.choice("victim").below(1_000_000))
            .checker(List::of);

    cluster.run(scenario, PERIOD);
    List<RunChoices.Drawn> first = List.copyOf(log.drawn());
    cluster.run(scenario, PERIOD);
    List<RunChoices.Drawn> second = log.drawn().subList(first.size(), log.drawn().size());

    for (String scope : scopes) {
      assertNotEquals(values(first, scope), values(second, scope), scope);
    }
  }

  private static List<Long> values(List<RunChoices.Drawn> draws, String scope) {
    return draws.stream()
        .filter(each -> each.label().startsWith(scope))
        .map(RunChoices.Drawn::value)
        .toList();
  }

  @Test
  void theChoiceOfFaultsAlsoRestrictsAUsersNemesis() {
    FaultChoice crashes = new FaultChoice(List.of(FaultKind.CRASH), FaultChoice.Strength.MIXED);
    FaultChoice none = new FaultChoice(List.of(), FaultChoice.Strength.NONE);

    assertEquals(List.of(1, 1), crashesAndPartitions(FaultChoice.DRAWN));
    assertEquals(List.of(1, 0), crashesAndPartitions(crashes));
    assertEquals(List.of(0, 0), crashesAndPartitions(none));
  }

  @Test
  void aWorkloadStopsWithThePeriod() {
    SimulatedCluster cluster = cluster(FaultChoice.DRAWN);
    List<Long> requests = new ArrayList<>();
    Workload workload =
        timeline -> timeline.repeat(Duration.ofMillis(100), _ -> requests.add(cluster.nowNanos()));

    cluster.run(new Scenario().workload(workload).checker(List::of), PERIOD);
    long end = cluster.nowNanos();
    cluster.runFor(PERIOD);

    assertTrue(requests.size() > 10 && requests.getLast() < end, requests::toString);
  }

  @Test
  void aNemesisThatReactsToEventsInjectsNothingAfterThePeriod() {
    SimulatedCluster cluster = cluster(FaultChoice.DRAWN);
    Nemesis onEveryEvent =
        new Nemesis() {
          @Override
          public void start(Faults faults) {}

          @Override
          public void onEvent(Faults faults, SimProcess node, TraceEvent event) {
            faults.inject(FaultKind.CRASH, node, SECOND);
          }
        };

    cluster.run(
        new Scenario().nemesis(CRASH_AND_PARTITION).nemesis(onEveryEvent).checker(List::of),
        PERIOD);
    int crashes = cluster.faults().get(FaultKind.CRASH);
    cluster.runFor(PERIOD);

    assertTrue(crashes > 1, crashes + " crashes");
    assertEquals(crashes, cluster.faults().get(FaultKind.CRASH));
  }

  @Test
  void aViolationFailsTheRun() {
    Scenario scenario = new Scenario().checker(List::of).checker(() -> List.of("a write is lost"));

    RunFailed failed =
        assertThrows(RunFailed.class, () -> cluster(FaultChoice.DRAWN).run(scenario, SECOND));

    assertEquals("a write is lost", failed.why());
  }

  @Test
  void shrinkingLeavesTheOneSlotThatAFailureNeeds() {
    Attempt.Run run =
        (choices, watch) -> {
          SimulatedCluster cluster = new Trial(1, 2, FaultChoice.DRAWN, choices, watch).start();
          SimProcess victim = cluster.nodes().getLast();
          Nemesis crashes =
              faults ->
                  faults.every(
                      SECOND, 0.9, _ -> faults.inject(FaultKind.CRASH, victim, Duration.ZERO));
          Checker neverRestarted = () -> victim.starts() > 1 ? List.of("restarted") : List.of();
          cluster.run(new Scenario().nemesis(crashes).checker(neverRestarted), PERIOD);
          return "";
        };

    Attempt smallest = Shrink.of(run, 2, () -> 0, _ -> {});

    assertNotNull(smallest);
    // One draw selects the slot, and one triggers its fault.
    assertEquals(2, smallest.surprises().size(), smallest.surprises()::toString);
    assertEquals(1, smallest.story().size(), smallest.story()::toString);
  }

  @Test
  void shrinkingRemovesFaultsThatANemesisInjectsWithoutADraw() {
    Attempt.Run run =
        (choices, watch) -> {
          SimulatedCluster cluster = new Trial(1, 2, FaultChoice.DRAWN, choices, watch).start();
          SimProcess victim = cluster.nodes().getLast();
          Nemesis threeFaults =
              faults -> {
                faults.inject(FaultKind.CRASH, faults.nodes().getFirst(), HOUR);
                faults.isolate(List.of(victim), HOUR);
                faults.inject(FaultKind.CRASH, victim, HOUR);
              };
          Checker neverRestarted = () -> victim.starts() > 1 ? List.of("restarted") : List.of();
          cluster.run(new Scenario().nemesis(threeFaults).checker(neverRestarted), SECOND);
          return "";
        };

    Attempt smallest = Shrink.of(run, 2, () -> 0, _ -> {});

    assertNotNull(smallest);
    assertEquals(List.of("operator/injection/happens#2"), smallest.surprises());
    assertEquals(1, smallest.story().size(), smallest.story()::toString);
  }

  @Test
  void aScenarioThatCannotFailIsRefused() {
    SimulatedCluster cluster = SimulatedCluster.start(1, 1);
    Scenario checked = new Scenario().checker(List::of);

    assertThrows(IllegalArgumentException.class, () -> cluster.run(checked, Duration.ZERO));
    assertThrows(IllegalArgumentException.class, () -> cluster.run(checked, SECOND.negated()));
    assertThrows(IllegalArgumentException.class, () -> cluster.run(new Scenario(), SECOND));

    cluster.always("an invariant replaces the checker", () -> false);
    assertThrows(RunFailed.class, () -> cluster.run(new Scenario(), SECOND));
  }

  @Test
  void askingAStoppedNodeSaysHowToTestForARunningOne() {
    record Ping() implements Question<Boolean> {}
    SimProcess node = SimulatedCluster.start(1, 1).nodes().getFirst();
    node.kill();

    IllegalStateException refused =
        assertThrowsExactly(IllegalStateException.class, () -> node.ask(new Ping(), _ -> {}));

    assertEquals(
        "cannot call ask on n1, which is down: test node.running() first", refused.getMessage());
  }

  @Test
  void aSecondPowerLossAppearsInTheTimeline() {
    SimulatedCluster cluster = SimulatedCluster.start(1, 1);
    Nemesis outage =
        faults -> faults.inject(FaultKind.POWER_LOSS, faults.nodes().getFirst(), SECOND);

    cluster.run(new Scenario().nemesis(outage).checker(List::of), PERIOD);

    String timeline = String.join("\n", cluster.lately());
    assertTrue(timeline.contains("n1 loses power again while it starts"), timeline);
  }

  @Test
  void argumentsThatWouldHangARunOrBreakItsReplayAreRefused() {
    for (Nemesis wrong :
        List.<Nemesis>of(
            faults -> faults.every(Duration.ZERO, 1, _ -> {}),
            faults -> faults.every(SECOND, 50, _ -> {}),
            faults -> faults.repeat(Duration.ZERO, _ -> {}),
            faults -> faults.choice("one, two"))) {
      assertThrows(
          IllegalArgumentException.class,
          () ->
              SimulatedCluster.start(1, 1)
                  .run(new Scenario().nemesis(wrong).checker(List::of), SECOND));
    }
  }
}
