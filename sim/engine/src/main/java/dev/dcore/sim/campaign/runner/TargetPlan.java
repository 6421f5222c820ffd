package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.base.Plural;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.shrink.Attempt;
import dev.dcore.sim.shrink.Shrink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// All settings of a simulated run except its seed. A plan and a seed together determine the run.
///
/// @param commandPrefix the command that replays a run, without the seed and the draws
/// @param nodes the number of nodes of a protocol, or [#NODES_SET_BY_PROGRAM] for a program
/// @param draws the changes that `--only` makes to the run's random choices
public record TargetPlan(
    Target target,
    Dialect dialect,
    String commandPrefix,
    int nodes,
    FaultChoice faults,
    Preemption preemption,
    Draws draws) {
  public static final int DEFAULT_NODES = 5;

  /// The value of `nodes` for a program, which starts its own nodes.
  public static final int NODES_SET_BY_PROGRAM = 0;

  String name() {
    return target.name();
  }

  String subject() {
    return isProgram() ? name() : name() + ", " + Plural.of(nodes, "node");
  }

  public String title(long seed) {
    return subject() + ", seed " + seed;
  }

  public Trial trial(long seed) {
    return trial(seed, _ -> {});
  }

  /// Returns the parameters of one run with the given seed.
  ///
  /// @param watch a callback that receives the simulation before it starts
  public Trial trial(long seed, Consumer<Simulation> watch) {
    return trial(seed, draws.newChoices(), watch);
  }

  private Trial trial(long seed, RunChoices choices, Consumer<Simulation> watch) {
    return new Trial(seed, nodes, faults, choices, watch);
  }

  /// Returns a copy in which only the listed draws may differ from their fault-free values.
  TargetPlan withOnly(List<String> surprises) {
    return new TargetPlan(
        target, dialect, commandPrefix, nodes, faults, preemption, new Draws(surprises));
  }

  private TargetPlan withNodes(int count) {
    return new TargetPlan(target, dialect, commandPrefix, count, faults, preemption, draws);
  }

  public TargetPlan with(Target newTarget) {
    return new TargetPlan(newTarget, dialect, commandPrefix, nodes, faults, preemption, draws);
  }

  public boolean isProgram() {
    return nodes == NODES_SET_BY_PROGRAM;
  }

  /// Shrinks a failing run, that is, searches for a simpler run that still fails. The search first
  /// reuses loaded classes between runs. If its result does not replay with newly loaded classes,
  /// the search is repeated without reuse.
  ///
  /// @param limit the real time that one run may take
  /// @param budget the time for each search, or null for the default
  /// @return the shrunk run, or null if the original run passes
  @Nullable Shrunk shrink(long seed, Duration limit, int jobs, @Nullable Duration budget) {
    try (RunLimit runLimit = new RunLimit(this, limit)) {
      Function<TargetPlan, Attempt.Run> reused = plan -> plan.runner(seed, runLimit);
      Function<TargetPlan, Attempt.Run> fresh =
          plan -> reused.apply(plan.with(plan.target.withoutReuse()));
      TargetPlan smallest =
          target.isResizable()
              ? withNodes(Shrink.fewestNodes(nodes, count -> reused.apply(withNodes(count))))
              : this;
      Shrunk shrunk = Shrunk.of(smallest, seed, jobs, budget, reused);
      if (target.withoutReuse().equals(target)
          || (shrunk != null && shrunk.smallest().again(fresh.apply(shrunk.plan())) != null)) {
        return shrunk;
      }
      Warnings.print("the shrunk run does not replay, so shrinking starts over on fresh classes");
      return Shrunk.of(smallest, seed, jobs, budget, fresh);
    }
  }

  private Attempt.Run runner(long seed, RunLimit runLimit) {
    return (choices, watch) -> runLimit.run(this, trial(seed, choices, watch)).violation();
  }

  /// Like [#shrink], within a small budget, and without a check on newly loaded classes.
  @Nullable Shrunk shrinkBriefly(long seed, Duration limit) {
    try (RunLimit runLimit = new RunLimit(this, limit)) {
      return Shrunk.briefly(this, seed, runner(seed, runLimit));
    }
  }

  /// Returns the command that replays a seed.
  public String replay(long seed) {
    List<String> words = new ArrayList<>();
    if (dialect == Dialect.COMMAND) {
      words.addAll(ReplayCommand.environment(System.getProperties()));
    }
    words.add(target.command(this, seed));
    words.addAll(draws.options(dialect));
    return String.join(" ", words);
  }

  /// Returns a fault's name on the command line, such as `power-loss`.
  public static String faultName(FaultKind kind) {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
