package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.base.Reasons;
import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.runtime.ParallelSeeds;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.scenario.RunResult.Verdict;
import dev.dcore.sim.service.RunFailed;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.service.TrialScope;
import dev.dcore.sim.threads.Stacks;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// A method that takes a seed, as under `@Seeds`. It runs on a real thread, and may start clusters
/// and programs, or simulate nothing. It may also have side effects, such as totals over all seeds,
/// so only a failed simulation is repeated.
///
/// @param reusesClasses whether programs may reuse classes. The check for leaks calls the method
///   again
/// @param replay returns the command that replays a seed; null for the build's command
public record MethodTarget(
    String name,
    ParallelSeeds.Property method,
    boolean reusesClasses,
    @Nullable LongFunction<String> replay)
    implements Target {
  @Override
  public RunResult run(Trial trial, Preemption preemption, Function<Running, RunResult> limit) {
    Call call = new Call(new TrialScope(trial), method, Thread.currentThread());
    return reusesClasses ? limit.apply(call) : Reuse.onFreshClasses(() -> limit.apply(call));
  }

  private record Call(TrialScope scope, ParallelSeeds.Property method, Thread worker)
      implements Running {
    @Override
    public RunResult run() {
      return scope.run(method, this::judge);
    }

    private Verdict judge(Throwable thrown) {
      if (thrown instanceof RunFailed failed && scope.hasCluster()) {
        return Verdict.violation(failed.why(), failed.getCause());
      }
      String line = Stacks.line(thrown.getStackTrace());
      String message =
          Reasons.headline(Objects.requireNonNullElse(thrown.getMessage(), "").strip());
      String why =
          thrown instanceof AssertionError && !message.isEmpty()
              ? message + " (" + line + ")"
              : line + " throws " + Reasons.headline(thrown.toString());
      return Verdict.violation(why, thrown);
    }

    @Override
    public long virtualNanos() {
      return scope.virtualNanos();
    }

    /// The method may compute for long without simulating, so it never counts as stuck.
    @Override
    public boolean isSimulatorBusy() {
      return true;
    }
  }

  @Override
  public boolean mayRepeat(TargetPlan plan, RunResult run) {
    return !run.passed() && run.hasSimulated();
  }

  @Override
  public boolean isIsolated() {
    return false;
  }

  @Override
  public String command(TargetPlan plan, long seed) {
    return replay == null ? Target.super.command(plan, seed) : replay.apply(seed);
  }

  @Override
  public String difference(TargetPlan plan, long seed, @Nullable String observedDifference) {
    return "The test may depend on state that its seeds share, or on a real clock.";
  }
}
