package dev.dcore.cli.sim.scenarios;

import dev.dcore.cli.sim.reports.Launcher;
import dev.dcore.cli.sim.reports.ReplayTest;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.sim.campaign.runner.Dialect;
import dev.dcore.sim.campaign.runner.Draws;
import dev.dcore.sim.campaign.runner.Shrunk;
import dev.dcore.sim.campaign.runner.Target;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.monitoring.events.RunNotes;
import dev.dcore.sim.monitoring.evidence.Evidence;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.service.Trial;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A built-in scenario with its settings, as the target of a campaign.
///
/// @param faults how long faults are injected; zero for none, null for the scenario's default
/// @param minDuration the minimum virtual time of a run
/// @param swarm whether each seed picks its own subset of faults and their strength
/// @param settled the label prefixes given with `--settle`. A draw whose label starts with one of
///   them always takes the value that causes no fault
/// @param isShown whether a run is recorded even if it passes
public record ScenarioTarget(
    SimScenario scenario,
    @Nullable Duration faults,
    Duration minDuration,
    boolean swarm,
    List<String> settled,
    boolean isShown)
    implements Target {
  /// The most nodes of a recorded run. Its diagram has a lane for each.
  public static final int SHOWN_NODES_MAX = 200;

  /// A scenario's run always ends, and may take hours, so it ignores this limit.
  public static final Duration NO_LIMIT = Duration.ofDays(1);

  /// The shorter durations of fault injection to try when shrinking a failing run.
  private static final List<Duration> SHRINK_DURATIONS =
      IntStream.of(1, 2, 3, 5, 8, 13, 20, 30, 50, 80).mapToObj(Duration::ofSeconds).toList();

  /// Returns the plan for this many nodes. It names no faults, because a scenario has its own.
  public TargetPlan plan(int nodes, Draws draws) {
    FaultChoice none = new FaultChoice(List.of(), FaultChoice.Strength.NONE);
    return new TargetPlan(
        this,
        Dialect.COMMAND,
        Launcher.name() + " sim " + name(),
        nodes,
        none,
        Preemption.SYNCHRONIZATION,
        draws);
  }

  public static ScenarioTarget of(TargetPlan plan) {
    return (ScenarioTarget) plan.target();
  }

  @Override
  public String name() {
    return scenario.word();
  }

  Duration faultDuration() {
    return faults == null ? scenario.defaultFaultDuration() : faults;
  }

  @Override
  public RunResult run(Trial trial, Preemption preemption, Function<Running, RunResult> limit) {
    return run(trial, trial.choices().and(this::isSettled, _ -> false));
  }

  /// Runs a seed, and returns all its draws.
  public List<RunChoices.Drawn> draws(Trial trial) {
    RunChoices choices = trial.choices().and(this::isSettled, _ -> true);
    RunResult _ = run(trial, choices);
    return choices.drawn();
  }

  /// If a node's internal invariant fails, that is the run's violation.
  private RunResult run(Trial trial, RunChoices choices) {
    try {
      RunResult run = scenario.run(trial.seed(), trial.nodes(), this, choices, trial.watch());
      if (run.passed()) {
        boolean _ = choices.warnIfStale();
      }
      return run.with(
          run.seed(), run.verdict(), RunNotes.ofNodes(faultsOf(run), new Evidence(), List.of()));
    } catch (Invariant.Violation violation) {
      StackTraceElement[] stack = violation.getStackTrace();
      String why = violation.getMessage() + (stack.length > 1 ? " at " + stack[1] : "");
      return RunResult.of(trial.seed(), RunResult.Verdict.violation(why, violation));
    }
  }

  private static Map<FaultKind, Integer> faultsOf(RunResult run) {
    Map<FaultKind, Integer> faults = new TreeMap<>();
    for (FaultKind kind : FaultKind.values()) {
      if (run.figures().get("faults") instanceof Map<?, ?> fired
          && fired.get(Faults.label(kind)) instanceof Integer times) {
        faults.put(kind, times);
      }
    }
    return faults;
  }

  private boolean isSettled(String label) {
    return settled.stream().anyMatch(label::startsWith);
  }

  @Override
  public boolean mayRepeat(TargetPlan plan, RunResult run) {
    return isShown || (!run.passed() && plan.nodes() <= SHOWN_NODES_MAX);
  }

  @Override
  public String difference(TargetPlan plan, long seed, @Nullable String observedDifference) {
    return "That is a bug in distributed-core.";
  }

  @Override
  public boolean isResizable() {
    return true;
  }

  @Override
  public List<Target> shorter() {
    return SHRINK_DURATIONS.stream()
        .filter(time -> time.compareTo(faultDuration()) < 0)
        .<Target>map(
            time -> new ScenarioTarget(scenario, time, minDuration, swarm, settled, isShown))
        .toList();
  }

  @Override
  public String command(TargetPlan plan, long seed) {
    return plan.commandPrefix()
        + (" --nodes " + plan.nodes() + " --seed " + seed)
        + (faults == null ? "" : " --fault-seconds " + faults.toSeconds())
        + (minDuration.isZero() ? "" : " --seconds " + minDuration.toSeconds())
        + (swarm ? " --swarm" : "")
        + settled.stream().map(prefix -> " --settle " + prefix).collect(Collectors.joining());
  }

  /// Generates a test that replays a shrunk run.
  public static ReplayTest test(Shrunk shrunk) {
    ScenarioTarget target = of(shrunk.plan());
    String run = target.scenario.source(shrunk.plan().nodes(), target);
    return new ReplayTest(
        "",
        shrunk,
        "var result =\n        " + run + ";\n    assertEquals(List.of(), result.violations());");
  }
}
