package dev.dcore.sim.picture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.tracing.Remark;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RecordingTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final Simulation simulation = new Simulation(1, RunChoices.plain(), false);
  private final Recording recording = Recording.of(simulation);

  @BeforeEach
  void start() {
    for (String name : List.of("n1", "n2", "n3")) {
      simulation.add("recorded", name, List.of("n1")).start();
    }
    simulation.runFor(5 * SECOND);
  }

  private void kill(SimProcess process) {
    simulation
        .observer()
        .struck(new Fault(process.name(), "crash", process + " is killed", SECOND));
    process.kill();
    simulation.runFor(2 * SECOND);
    process.start();
  }

  @Test
  void aFaultThatStopsANodeLastsUntilItRunsAgain() {
    kill(simulation.processes().get(1));

    assertEquals(List.of("   5.000  n2 is killed for 2.0 s"), RunText.of(recording));
  }

  @Test
  void nodesThatAreClosedAtTheEndAreNotReported() {
    simulation.processes().forEach(SimProcess::kill);

    assertEquals(List.of(), RunText.of(recording));
  }

  @Test
  void aViolationIsPlacedAtItsOwnTime() {
    kill(simulation.processes().get(1));
    recording.broken("at 6.500 s n1 is wrong");

    assertEquals("   6.500  BROKEN: n1 is wrong", RunText.of(recording).getLast());
  }

  @Test
  void aLinearizabilityViolationIsPlacedAtTheOffendingOperation() {
    recording.broken("5.000000 s: no order explains it\n    1.250 client 3: get a = 7");

    assertTrue(RunText.of(recording).getLast().startsWith("   1.250  BROKEN: no order"));
  }

  @Test
  void aProgramsOutputIsShownFirstAndMainHasALane() {
    assertEquals("", recording.initialProtocol());

    simulation.observer().printed("order 1 is accepted");
    simulation.add("recorded", "n4", List.of("n1"));
    simulation.observer().traced(simulation.processes().get(1), new Remark("ships order 1"));

    assertEquals(List.of("n1", "n2", "n3", "n4", "main"), recording.nodes());
    assertEquals("Output", recording.initialProtocol());
    assertEquals(
        List.of("main order 1 is accepted", "n2 ships order 1"),
        recording.moments().stream()
            .filter(each -> each.protocol().equals("Output"))
            .map(each -> recording.nodes().get(each.node()) + " " + each.text())
            .toList());
  }

  @Test
  void messagesAreReadAndNodesNamed() {
    List<Moment> moments = recording.moments();

    assertTrue(
        moments.stream()
            .anyMatch(
                each ->
                    each.kind() == Moment.Kind.MESSAGE
                        && each.protocol().equals("Swim")
                        && each.text().startsWith("Ping sequence=")
                        && each.toNanos() > each.fromNanos()));
    assertFalse(moments.stream().anyMatch(each -> each.text().matches(".*[0-9a-f]{32}.*")));
  }

  @Test
  void aMessageToANodeThatIsCutOffIsLost() {
    simulation.network().cut(0, 1);
    simulation.runFor(5 * SECOND);

    assertTrue(
        recording.moments().stream()
            .anyMatch(each -> each.kind() == Moment.Kind.LOST && each.peer() == 1));
  }
}
