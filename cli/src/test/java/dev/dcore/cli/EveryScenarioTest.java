package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The first seeds of each scenario of `dcore sim` pass. The slow tests of `sim` run many more.
class EveryScenarioTest {
  /// Smaller than the defaults. A scenario without an entry runs its default seed.
  private static final Map<String, String> OPTIONS =
      Map.of(
          "membership", "--runs=5 --nodes=5",
          "bootstrap", "--runs=2 --nodes=20",
          "raft", "--runs=10 --nodes=3",
          "cluster", "--nodes=3 --swarm --fault-seconds=10",
          "etcd", "--nodes=3 --swarm --fault-seconds=10",
          "crdt", "--runs=2 --nodes=3",
          "aggregate", "--runs=2 --nodes=5",
          "crash", "--runs=20 --no-matrix");

  static Stream<String> scenarios() {
    return SimCommandTest.sim("list").out().lines().map(line -> line.split(" ", 2)[0]);
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void itsFirstSeedsPass(String scenario) throws IOException {
    String command = scenario + " --json " + OPTIONS.getOrDefault(scenario, "--seed=1");

    Dcore.Ended ended = SimCommandTest.sim(command.split(" ", -1)).succeeded();

    JsonObject json = JsonObject.parse(ended.out());
    assertEquals("pass", json.text("verdict"), ended.out());
  }
}
