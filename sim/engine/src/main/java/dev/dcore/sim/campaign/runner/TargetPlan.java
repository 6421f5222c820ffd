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
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The [Plan] for a user's protocol or program. It holds all settings of a simulated run except the
/// seed.
///
/// @param commandPrefix the command that replays a run, without the seed and the draws
/// @param nodes the number of nodes of a protocol, or [#NODES_SET_BY_PROGRAM] for a program
/// @param draws the changes that `--only` and `--forks` make to the run's random choices
public record TargetPlan(
    Target target,
    Dialect dialect,
    String commandPrefix,
    int nodes,
    FaultChoice faults,
    Preemption preemption,
    Draws draws)
    implements Plan<TargetPlan> {
  public static final int DEFAULT_NODES = 5;

  /// The value of `nodes` for a program, which starts its own nodes.
  public static final int NODES_SET_BY_PROGRAM = 0;

  String name() {
    return target.name();
  }

  @Override
  public String subject() {
    return isProgram() ? name() : name() + ", " + Plural.of(nodes, "node");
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
    return new Trial(seed, nodes, faults, choices.forked(draws.forks()), watch);
  }

  @Override
  public TargetPlan with(Draws newDraws) {
    return new TargetPlan(target, dialect, commandPrefix, nodes, faults, preemption, newDraws);
  }

  public TargetPlan with(Target newTarget) {
    return new TargetPlan(newTarget, dialect, commandPrefix, nodes, faults, preemption, draws);
  }

  public boolean isProgram() {
    return nodes == NODES_SET_BY_PROGRAM;
  }

  /// Returns an empty list. The run cannot be shortened from outside, because the user's code
  /// controls how long the faults last.
  @Override
  public List<TargetPlan> shorter() {
    return List.of();
  }

  /// Shrinks a failing run, that is, searches for a simpler run that still fails. The search first
  /// reuses loaded classes between runs. If its result does not replay with newly loaded classes,
  /// the search is repeated without reuse.
  ///
  /// @param limit the real time that one run may take
  /// @param budget the time for each search, or null for the default
  /// @return the shrunk run, or null if the original run passes
  @Nullable Shrunk<TargetPlan> shrink(
      long seed, Duration limit, int jobs, @Nullable Duration budget) {
    TargetPlan freshPlan = with(target.withoutReuse());
    try (RunLimit reused = new RunLimit(this, limit);
        RunLimit fresh = new RunLimit(freshPlan, limit)) {
      Shrunk<TargetPlan> shrunk =
          Shrunk.of(this, seed, jobs, budget, plan -> plan.runner(seed, reused));
      boolean replays =
          freshPlan.equals(this)
              || (shrunk != null && shrunk.smallest().again(runner(seed, fresh)) != null);
      if (replays) {
        return shrunk;
      }
      Warnings.print("the shrunk run does not replay, so shrinking starts over on fresh classes");
      return Shrunk.of(this, seed, jobs, budget, plan -> plan.runner(seed, fresh));
    }
  }

  private Attempt.Run runner(long seed, RunLimit runLimit) {
    return (choices, watch) -> runLimit.run(trial(seed, choices, watch)).violation();
  }

  /// Like [#shrink], within a small budget, and without a check on newly loaded classes.
  @Nullable Shrunk<TargetPlan> shrinkBriefly(long seed, Duration limit) {
    try (RunLimit runLimit = new RunLimit(this, limit)) {
      return Shrunk.briefly(this, seed, runner(seed, runLimit));
    }
  }

  @Override
  public List<String> command(long seed) {
    return List.of(commandPrefix, dialect.option("seed", seed));
  }

  /// Returns a fault's name on the command line, such as `power-loss`.
  public static String faultName(FaultKind kind) {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
