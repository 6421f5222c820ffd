package dev.dcore.bench.process;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of running `./dcore sim` in a separate process.
///
/// @param json its parsed output
public record SimulatorRun(Map<String, Object> json) {
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  /// The exit code of `sim` when the scenario failed.
  private static final int SCENARIO_FAILED = 1;

  /// Runs without CPU pinning, as a user would, so the JIT compilers can use another core.
  public static SimulatorRun of(Dcore dcore, String scenario, int nodes, String... extraArguments)
      throws TestbedFailed {
    return of(List.of(), dcore, scenario, nodes, extraArguments);
  }

  public static SimulatorRun onOneCore(
      Dcore dcore, String scenario, int nodes, String... extraArguments) throws TestbedFailed {
    return of(Machine.onOneCore(), dcore, scenario, nodes, extraArguments);
  }

  private static SimulatorRun of(
      List<String> launcher, Dcore dcore, String scenario, int nodes, String... extraArguments)
      throws TestbedFailed {
    List<String> command = new ArrayList<>(launcher);
    command.addAll(dcore.command("sim", scenario, "--nodes", String.valueOf(nodes)));
    command.addAll(List.of("--seed", "7", "--json"));
    command.addAll(List.of(extraArguments));
    return parse(Child.run(TIMEOUT, command, SCENARIO_FAILED, "").out());
  }

  public static SimulatorRun parse(String output) throws TestbedFailed {
    try {
      return new SimulatorRun(JSON.std.mapFrom(output));
    } catch (IOException e) {
      throw new TestbedFailed("the output of dcore sim is not JSON", e);
    }
  }

  public double number(String name) throws TestbedFailed {
    if (json.get(name) instanceof Number number) {
      return number.doubleValue();
    }
    throw new TestbedFailed("the output of dcore sim has no numeric field " + name);
  }

  /// Returns virtual seconds per real second.
  public double speed() throws TestbedFailed {
    return number("virtualSeconds") / number("wallSeconds");
  }

  /// Returns an error message, or null if the scenario passed.
  public @Nullable String error() {
    Object verdict = json.get("verdict");
    return "pass".equals(verdict) ? null : "the scenario's verdict is " + verdict;
  }
}
