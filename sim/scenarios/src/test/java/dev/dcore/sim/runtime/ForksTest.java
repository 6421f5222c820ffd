package dev.dcore.sim.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.consensus.RaftScenario;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ForksTest {
  private static final long SECOND_NANOS = 1_000_000_000;

  private record Seen(long atNanos, String node, String event) {}

  @Test
  void theTextReadsBack() {
    Forks forks = Forks.NONE.then(3_210_000_001L, 41).then(5_049_000_000L, 77);

    assertEquals("3.211:41,5.049:77", forks.toString());
    assertEquals(forks, Forks.parse(forks.toString()));
    assertEquals(Forks.NONE, Forks.parse(""));
  }

  @Test
  void aForkReplacesThoseThatAreNotEarlier() {
    Forks forks = Forks.parse("1.000:1,2.000:2,3.000:3");

    assertEquals("1.000:1,2.000:9", forks.then(2 * SECOND_NANOS, 9).toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"3:1", "3.21:1", "1.000:1,", "-1.000:1", "2.000:1,2.000:2", "1.000:x"})
  void malformedTextIsRefused(String text) {
    assertThrows(IllegalArgumentException.class, () -> Forks.parse(text));
  }

  @Test
  void aRunIsTheSameUpToItsLastForkAndDiffersAfterIt() {
    List<Seen> parent = events(RunChoices.plain().forked(Forks.parse("1.200:1")));
    List<Seen> child = events(RunChoices.plain().forked(Forks.parse("1.200:1,2.000:2")));

    assertFalse(before(2, parent).isEmpty());
    assertEquals(before(2, parent), before(2, child));
    assertNotEquals(before(3, parent), before(3, child));
  }

  @Test
  void recordingItsDrawsDoesNotChangeAForkedRun() {
    Forks forks = Forks.parse("1.200:1");
    RunChoices recorded = RunChoices.withSurprises().forked(forks).and(_ -> false, _ -> true);

    assertEquals(events(RunChoices.plain().forked(forks)), events(recorded));
  }

  @Test
  void aForkIsASlotForAFaultOnlyWhileFaultsAreInjected() {
    RunChoices log =
        new RunChoices(_ -> false, label -> label.startsWith("chaos/fork-"))
            .forked(Forks.parse("0.500:1,1.700:2,2.500:3"));

    List<Seen> _ = events(log);

    assertFalse(log.drawn().isEmpty());
    assertTrue(log.drawn().stream().allMatch(each -> each.label().startsWith("chaos/fork-1700/")));
  }

  private static List<Seen> before(int seconds, List<Seen> events) {
    return events.stream().filter(each -> each.atNanos < seconds * SECOND_NANOS).toList();
  }

  /// Returns the events of a run with faults from 1 s to 2.4 s.
  private static List<Seen> events(RunChoices log) {
    List<Seen> events = new ArrayList<>();
    var settings = new RaftScenario.Settings(1, 3, SECOND_NANOS, 1_400_000_000, 0, false);
    ScenarioResult result =
        new RaftScenario(settings, log)
            .run(
                simulation ->
                    simulation.observe(
                        Observer.both(simulation.observer(), into(events, simulation))));
    assertEquals(List.of(), result.violations());
    return events;
  }

  private static Observer into(List<Seen> events, Simulation simulation) {
    return new Observer() {
      @Override
      public void traced(SimProcess process, TraceEvent event) {
        events.add(new Seen(simulation.queue().nowNanos(), process.name(), event.name()));
      }
    };
  }
}
