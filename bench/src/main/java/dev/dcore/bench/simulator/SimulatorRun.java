package dev.dcore.bench.simulator;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of running `./dcore sim` in a separate process.
///
/// @param json its parsed output
record SimulatorRun(Map<String, Object> json) {
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  /// The exit code of `sim` when the scenario failed.
  private static final int SCENARIO_FAILED = 1;

  /// Runs a scenario with a fixed seed.
  static SimulatorRun of(Dcore dcore, String scenario, int nodes, String... extraArguments)
      throws TestbedFailed {
    List<String> command = dcore.command("sim", scenario, "--nodes", String.valueOf(nodes));
    command.addAll(List.of("--seed", "7", "--json"));
    command.addAll(List.of(extraArguments));
    return parse(Child.run(TIMEOUT, command, SCENARIO_FAILED, "").out());
  }

  static SimulatorRun parse(String output) throws TestbedFailed {
    try {
      return new SimulatorRun(JSON.std.mapFrom(output));
    } catch (IOException e) {
      throw new TestbedFailed("the output of dcore sim is not JSON", e);
    }
  }

  double number(String name) throws TestbedFailed {
    if (json.get(name) instanceof Number number) {
      return number.doubleValue();
    }
    throw new TestbedFailed("the output of dcore sim has no numeric field " + name);
  }

  /// Returns virtual seconds per real second.
  double speed() throws TestbedFailed {
    return number("virtualSeconds") / number("wallSeconds");
  }

  /// Returns an error message, or null if the scenario passed.
  @Nullable String error() {
    Object verdict = json.get("verdict");
    return "pass".equals(verdict) ? null : "the scenario's verdict is " + verdict;
  }
}
