package dev.dcore.bench.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests how results are derived from the simulator's output, without running it.
@Tag("real-time")
class SimulatorSpeedTest {

  @Test
  void measuringEndsAtTheFirstFailureAndKeepsWhatItHas() throws InterruptedException {
    Iterator<Double> values = List.of(1.0, 2.0).iterator();
    Samples taken =
        Samples.times(
            5,
            () -> {
              if (!values.hasNext()) {
                throw new TestbedFailed("no more");
              }
              return values.next();
            });
    assertEquals(new Samples(List.of(1.0, 2.0), "no more"), taken);
  }

  @Test
  void aSeedWithTwoTracesIsAnError() throws TestbedFailed {
    assertEquals(null, simulated("a", "pass", "a", "pass").error());
    assertEquals(
        "two runs of one seed gave different traces", simulated("a", "pass", "b", "pass").error());
  }

  @Test
  void aScenarioThatFailsIsAnErrorHoweverFast() throws TestbedFailed {
    Row row = simulated("a", "fail", "a", "fail");
    assertEquals("the scenario's verdict is fail", row.error());
  }

  private static Row simulated(String hash1, String verdict1, String hash2, String verdict2)
      throws TestbedFailed {
    List<SimulatorRun> runs =
        List.of(
            SimulatorRun.parse(printed(hash1, verdict1)),
            SimulatorRun.parse(printed(hash2, verdict2)));
    Samples speeds = new Samples(List.of(runs.getFirst().speed(), runs.getLast().speed()));
    assertEquals(100, speeds.median());
    return SimulatorSpeed.simulated(SimulatorSpeed.QUIET, speeds, runs);
  }

  private static String printed(String hash, String verdict) {
    return """
    {"virtualSeconds":300.0,"wallSeconds":3.0,"events":12,"traceHash":"%s","verdict":"%s"}
    """
        .formatted(hash, verdict);
  }
}
