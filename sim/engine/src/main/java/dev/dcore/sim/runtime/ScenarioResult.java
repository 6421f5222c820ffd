package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Internal;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of running a scenario with one seed.
///
/// @param events the number of simulation events executed
/// @param figures the scenario's own metrics, in order
/// @param violations a description of each violation; empty if the run passed
/// @param picture an HTML visualization of a violation, or null if none can be drawn
@Internal
public record ScenarioResult(
    String scenario,
    long seed,
    int nodes,
    String traceHash,
    double virtualSeconds,
    long events,
    Map<String, Object> figures,
    List<String> violations,
    @Nullable String picture) {
  public ScenarioResult(
      String scenario,
      long seed,
      int nodes,
      String traceHash,
      double virtualSeconds,
      long events,
      Map<String, Object> figures,
      List<String> violations) {
    this(scenario, seed, nodes, traceHash, virtualSeconds, events, figures, violations, null);
  }

  public boolean passed() {
    return violations.isEmpty();
  }
}
