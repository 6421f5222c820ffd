package dev.dcore.bench.ground;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.bench.BenchCommand;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.process.SimulatorRun;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.Iterator;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Tests how `dcore bench ground` derives results from command output, without running the
/// commands.
@Tag("real-time")
class GroundTest {
  @Test
  void theCommandLineFindsBench() {
    assertTrue(
        ServiceLoader.load(dev.dcore.cli.CommandProvider.class).stream()
            .anyMatch(provider -> provider.get().command() instanceof BenchCommand));
  }

  @Test
  void anUnknownNameIsAUsageErrorThatListsTheBenchmarks() {
    BenchCommand command = new BenchCommand();
    new CommandLine(command).parseArgs("sky");

    CommandFailed failure = Assertions.assertThrows(CommandFailed.class, command::call);
    assertEquals(2, failure.exitCode());
    assertEquals(
        "there is no benchmark \"sky\"; there are: all, ground, membership, wal, kv, messaging,"
            + " coordination, crdt, resources, redis, dashboard",
        failure.getMessage());
  }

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
  void agentsThatRunAreThoseWithAPid() throws TestbedFailed {
    String status =
        """
        {"cluster":"dcore","leader":null,
         "nodes":[{"name":"n1","pid":17},{"name":"n2","pid":null}]}
        """;
    assertEquals(List.of(17L), Ground.pidsIn(status));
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
    assertFalse(row.met());
  }

  private static Row simulated(String hash1, String verdict1, String hash2, String verdict2)
      throws TestbedFailed {
    List<SimulatorRun> runs =
        List.of(
            SimulatorRun.parse(printed(hash1, verdict1)),
            SimulatorRun.parse(printed(hash2, verdict2)));
    Samples speeds = new Samples(List.of(runs.getFirst().speed(), runs.getLast().speed()));
    assertEquals(100, speeds.median());
    return Ground.simulated(Ground.QUIET, speeds, runs);
  }

  private static String printed(String hash, String verdict) {
    return """
    {"virtualSeconds":300.0,"wallSeconds":3.0,"events":12,"traceHash":"%s","verdict":"%s"}
    """
        .formatted(hash, verdict);
  }
}
