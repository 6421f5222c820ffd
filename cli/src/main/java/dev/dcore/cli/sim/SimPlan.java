package dev.dcore.cli.sim;

import dev.dcore.kernel.base.Invariant;
import dev.dcore.sim.guided.Coverage;
import dev.dcore.sim.guided.Variant;
import dev.dcore.sim.runtime.Forks;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.ScenarioResult;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.shrink.Attempt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// All settings of a run except its seed.
///
/// @param faults how long faults go on; zero for none, null for the scenario's own
/// @param atLeast how much virtual time passes at least
/// @param swarm whether each seed draws its own subset and strength of faults
/// @param settled the prefixes of labels with draws that are settled to their quiet value
/// @param only the surprises that are left, see [Surprises]; null for all
/// @param forks at which the run leaves the draws of its seed
record SimPlan(
    SimScenario scenario,
    int nodes,
    @Nullable Duration faults,
    Duration atLeast,
    boolean swarm,
    List<String> settled,
    @Nullable List<String> only,
    Forks forks) {
  SimPlan {
    settled = List.copyOf(settled);
  }

  /// The same run with these surprises alone.
  SimPlan withOnly(List<String> surprises) {
    return new SimPlan(scenario, nodes, faults, atLeast, swarm, settled, surprises, forks);
  }

  /// The same run with faults for another time.
  SimPlan withFaults(Duration time) {
    return new SimPlan(scenario, nodes, time, atLeast, swarm, settled, only, forks);
  }

  /// The same seed in a cluster of another size.
  SimPlan withNodes(int count) {
    return new SimPlan(scenario, count, faults, atLeast, swarm, settled, only, forks);
  }

  SimPlan withForks(Forks next) {
    return new SimPlan(scenario, nodes, faults, atLeast, swarm, settled, only, next);
  }

  boolean hasAllSurprises() {
    return (faults == null || !faults.isZero()) && settled.isEmpty() && only == null;
  }

  ScenarioResult run(long seed) {
    return run(seed, log(label -> false));
  }

  ScenarioResult run(long seed, RunChoices log) {
    return run(seed, log, simulation -> {});
  }

  /// A node that finds itself in an impossible state is a violation like any other.
  ///
  /// @param watch gets the simulation before anything happens in it
  ScenarioResult run(long seed, RunChoices log, Consumer<Simulation> watch) {
    try {
      return scenario.run(seed, this, log, watch);
    } catch (Invariant.Violation broken) {
      String where = broken.getStackTrace().length > 1 ? " at " + broken.getStackTrace()[1] : "";
      return new ScenarioResult(
          scenario.word(), seed, nodes, "", 0, 0, Map.of(), List.of(broken.getMessage() + where));
    }
  }

  /// @param kept the labels with draws that the log remembers
  RunChoices log(Predicate<String> kept) {
    return log(only == null ? RunChoices.plain() : RunChoices.only(only), kept);
  }

  private RunChoices log(RunChoices choices, Predicate<String> kept) {
    return choices.and(this::isSettled, kept).forked(forks);
  }

  /// For [dev.dcore.sim.shrink.Shrink].
  Attempt.Run attempt(long seed) {
    return (choices, watch) -> {
      List<String> violations = run(seed, log(choices, _ -> false), watch).violations();
      return violations.isEmpty() ? "" : violations.getFirst();
    };
  }

  /// One run of a guided search.
  boolean passes(Variant variant, Coverage coverage) {
    SimPlan forked = withForks(variant.forks());
    try {
      return forked.run(variant.seed(), forked.log(_ -> false), coverage::watch).passed();
    } catch (RuntimeException e) {
      throw new IllegalStateException("this run throws: " + forked.replay(variant.seed()), e);
    }
  }

  private boolean isSettled(String label) {
    for (String prefix : settled) {
      if (label.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  /// The one command that runs this seed again.
  String replay(long seed) {
    List<String> words =
        new ArrayList<>(
            List.of("./dcore", "sim", scenario.word(), "--nodes", String.valueOf(nodes)));
    words.addAll(List.of("--seed", String.valueOf(seed)));
    if (faults != null) {
      words.addAll(List.of("--fault-seconds", String.valueOf(faults.toSeconds())));
    }
    if (!atLeast.isZero()) {
      words.addAll(List.of("--seconds", String.valueOf(atLeast.toSeconds())));
    }
    if (swarm) {
      words.add("--swarm");
    }
    settled.forEach(prefix -> words.addAll(List.of("--settle", prefix)));
    words.addAll(Surprises.options(forks, only));
    return String.join(" ", words);
  }
}
