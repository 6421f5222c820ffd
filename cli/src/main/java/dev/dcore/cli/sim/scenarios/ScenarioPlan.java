package dev.dcore.cli.sim.scenarios;

import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.reports.Launcher;
import dev.dcore.cli.sim.reports.ReplayTest;
import dev.dcore.kernel.base.Invariant;
import dev.dcore.sim.campaign.runner.Dialect;
import dev.dcore.sim.campaign.runner.Draws;
import dev.dcore.sim.campaign.runner.Plan;
import dev.dcore.sim.campaign.runner.Shrunk;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.ScenarioResult;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.shrink.Attempt;
import dev.dcore.sim.shrink.Shrink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The [Plan] for a built-in scenario: all settings of a run except its seed. A *draw* is one
/// random decision of the simulator, and each draw has a label.
///
/// @param faults how long faults are injected; zero for none, null for the scenario's default
/// @param minDuration the minimum virtual time of a run
/// @param swarm whether each seed picks its own subset of faults and their strength
/// @param settled the label prefixes given with `--settle`. A draw whose label starts with one of
///   them always takes the value that causes no fault.
public record ScenarioPlan(
    SimScenario scenario,
    int nodes,
    @Nullable Duration faults,
    Duration minDuration,
    boolean swarm,
    List<String> settled,
    Draws draws)
    implements Plan<ScenarioPlan> {
  /// The shorter durations of fault injection to try when shrinking a failing run.
  private static final List<Duration> SHRINK_DURATIONS =
      IntStream.of(1, 2, 3, 5, 8, 13, 20, 30, 50, 80).mapToObj(Duration::ofSeconds).toList();

  public ScenarioPlan {
    settled = List.copyOf(settled);
  }

  @Override
  public ScenarioPlan with(Draws newDraws) {
    return new ScenarioPlan(scenario, nodes, faults, minDuration, swarm, settled, newDraws);
  }

  @Override
  public List<ScenarioPlan> shorter() {
    Duration currentDuration = faults == null ? scenario.defaultFaultDuration() : faults;
    return SHRINK_DURATIONS.stream()
        .filter(time -> time.compareTo(currentDuration) < 0)
        .map(time -> new ScenarioPlan(scenario, nodes, time, minDuration, swarm, settled, draws))
        .toList();
  }

  private ScenarioPlan withNodes(int count) {
    return new ScenarioPlan(scenario, count, faults, minDuration, swarm, settled, draws);
  }

  /// Minimizes the failing run of a seed. It first finds the smallest cluster that fails for the
  /// same reason, and then shrinks the run in that cluster.
  ///
  /// @return null if the run passes
  public @Nullable Shrunk<ScenarioPlan> shrink(long seed, int jobs) {
    int fewest = Shrink.fewestNodes(nodes, count -> withNodes(count).attempt(seed));
    return Shrunk.of(withNodes(fewest), seed, jobs, null, plan -> plan.attempt(seed));
  }

  /// Returns whether faults are enabled and no option suppresses any random draw.
  boolean allowsAllFaults() {
    return (faults == null || !faults.isZero()) && settled.isEmpty() && draws.only() == null;
  }

  public ScenarioResult run(long seed) {
    return run(seed, newChoices(label -> false));
  }

  public ScenarioResult run(long seed, RunChoices choices) {
    return run(seed, choices, simulation -> {});
  }

  /// Runs one seed. If a node's internal invariant fails, returns that as a violation instead of
  /// throwing.
  ///
  /// @param watch receives the simulation before it starts
  public ScenarioResult run(long seed, RunChoices choices, Consumer<Simulation> watch) {
    try {
      return scenario.run(seed, this, choices, watch);
    } catch (Invariant.Violation violation) {
      String where =
          violation.getStackTrace().length > 1 ? " at " + violation.getStackTrace()[1] : "";
      return new ScenarioResult(
          scenario.word(),
          seed,
          nodes,
          "",
          0,
          0,
          Map.of(),
          List.of(violation.getMessage() + where));
    }
  }

  /// Returns a new source of random draws for one run of this plan.
  ///
  /// @param shouldRecord decides by a draw's label whether the draw is recorded
  public RunChoices newChoices(Predicate<String> shouldRecord) {
    return newChoices(draws.newChoices(), shouldRecord);
  }

  private RunChoices newChoices(RunChoices choices, Predicate<String> shouldRecord) {
    return choices.and(this::isSettled, shouldRecord).forked(draws.forks());
  }

  private Attempt.Run attempt(long seed) {
    return (choices, watch) -> {
      List<String> violations = run(seed, newChoices(choices, _ -> false), watch).violations();
      return violations.isEmpty() ? "" : violations.getFirst();
    };
  }

  private boolean isSettled(String label) {
    for (String prefix : settled) {
      if (label.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public String subject() {
    return scenario.word() + ", " + Output.count(nodes, "node");
  }

  @Override
  public Dialect dialect() {
    return Dialect.COMMAND;
  }

  /// Generates a test that replays a shrunk run.
  public static ReplayTest test(Shrunk<ScenarioPlan> shrunk) {
    String run = shrunk.plan().scenario.source(shrunk.seed(), shrunk.plan());
    return new ReplayTest(
        "",
        shrunk,
        "var result =\n        " + run + ";\n    assertEquals(List.of(), result.violations());");
  }

  @Override
  public List<String> command(long seed) {
    List<String> words =
        new ArrayList<>(
            List.of(Launcher.name(), "sim", scenario.word(), "--nodes", String.valueOf(nodes)));
    words.addAll(List.of("--seed", String.valueOf(seed)));
    if (faults != null) {
      words.addAll(List.of("--fault-seconds", String.valueOf(faults.toSeconds())));
    }
    if (!minDuration.isZero()) {
      words.addAll(List.of("--seconds", String.valueOf(minDuration.toSeconds())));
    }
    if (swarm) {
      words.add("--swarm");
    }
    settled.forEach(prefix -> words.addAll(List.of("--settle", prefix)));
    return words;
  }
}
