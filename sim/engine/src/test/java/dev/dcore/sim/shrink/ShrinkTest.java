package dev.dcore.sim.shrink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.sim.base.Reasons;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Shrinks synthetic runs whose cause of failure is known. Each has a hundred faults, a thousand
/// delays and a node's own random draw.
final class ShrinkTest {
  private static final int FAULTS = 100;

  private static Attempt.Run run(Predicate<List<Integer>> fails) {
    return (choices, watch) -> run(fails, choices, watch);
  }

  private static String run(
      Predicate<List<Integer>> fails, RunChoices choices, Consumer<Simulation> watch) {
    Simulation simulation = new Simulation(1, choices, true);
    watch.accept(simulation);
    List<Integer> happened = new ArrayList<>();
    Choice delay = simulation.choices("network").choice("jitter");
    for (int i = 0; i < FAULTS; i++) {
      int fault = i;
      simulation.queue().at(i, () -> strike(simulation, fault, happened));
      for (int message = 0; message < 10; message++) {
        simulation.queue().at(i, () -> delay.exponential(1_000));
      }
    }
    simulation.queue().runUntil(FAULTS);
    long own = simulation.choices("n1").choice("election-timeout").between(1, 1_000_000);
    return fails.test(happened) ? "entry " + own + " is lost" : "";
  }

  private static void strike(Simulation simulation, int fault, List<Integer> happened) {
    if (simulation.choices("chaos").of("fault-" + fault).choice("happens").chance(0.9)) {
      happened.add(fault);
      simulation.observer().struck(new Fault("n1", "crash", "n1 is killed", fault));
    }
  }

  @Test
  void onlyWhatTheFailureNeedsIsLeft() {
    Attempt smallest =
        Shrink.of(run(faults -> faults.containsAll(List.of(3, 17, 80))), 2, () -> 0, _ -> {});

    assertNotNull(smallest);
    assertEquals(
        List.of("chaos/fault-3/happens", "chaos/fault-17/happens", "chaos/fault-80/happens"),
        smallest.surprises());
    assertEquals(3, smallest.story().size());
  }

  @Test
  void anotherReasonIsAnotherFailure() {
    Attempt.Run either =
        (choices, watch) -> {
          List<Integer> seen = new ArrayList<>();
          String lost = run(faults -> seen.addAll(faults) && faults.contains(17), choices, watch);
          return lost.isEmpty() ? "no fault happened" : lost;
        };

    Attempt smallest = Shrink.of(either, 2, () -> 0, _ -> {});

    assertNotNull(smallest);
    assertEquals(List.of("chaos/fault-17/happens"), smallest.surprises());
  }

  @Test
  void anotherLineIsAnotherReason() {
    assertEquals(Reasons.of("at 1.5 s: n1 lost 7"), Reasons.of("2.25 s: n2 lost 12"));
    assertNotEquals(Reasons.of("A.java:7: no"), Reasons.of("A.java:12: no"));
  }

  @Test
  void reasonsIgnoreMachineNamesAndIds() {
    assertEquals(
        Reasons.of(
            "zk1 lacks 0x1F of log_7 at -1 after 30ms in 0e1b5c7a-abcd-4bcd-8f00-0123456789ab"),
        Reasons.of(
            "zk3 lacks 0x200 of log_12 at 4 after 1.5s in 9e1b5c7a-12cd-4bcd-afff-0123456789ab"));
    assertNotEquals(Reasons.of("anomaly G0"), Reasons.of("anomaly G1c"));
    assertNotEquals(Reasons.of("no; a (A.java:7)"), Reasons.of("no; a (A.java:12)"));
  }

  @Test
  void oneJobMakesNoRunOnSpeculation() {
    assertTrue(runsToShrink(1) < runsToShrink(4));
  }

  private static int runsToShrink(int jobs) {
    AtomicInteger runs = new AtomicInteger();
    assertNotNull(
        Shrink.of(
            run(faults -> runs.incrementAndGet() > 0 && faults.contains(80)),
            jobs,
            () -> 0,
            _ -> {}));
    return runs.get();
  }

  @Test
  void drawsOfAProgramHaveReadableDescriptions() {
    assertEquals(
        List.of(
            "a thread of n2 overtakes one that was ready before it",
            "a thread of main overtakes one that was ready before it",
            "the wall clock of n2 is 2.000 ms ahead",
            "the faults begin early, and in quick succession"),
        Stream.of(
                "world/n2/life-1/turn",
                "world/main/turn",
                "world/n2/wall-clock",
                "chaos/swarm/pace")
            .map(label -> new RunChoices.Drawn(label, 0, 2_000_000, 0))
            .filter(drawn -> !Surprise.isOmitted(drawn))
            .map(Surprise::describe)
            .toList());
  }

  @Test
  void runThatPassesIsNotShrunk() {
    assertNull(Shrink.of(run(_ -> false), 2, () -> 0, _ -> {}));
  }
}
