package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.service.Trial;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The code that a campaign tests: a *protocol*, whose nodes the simulator starts, or a *program*,
/// which starts its own. A `@SimulatedTest` is a program. A `@Seeds` method may start either.
public interface Target {
  /// One run, which [RunLimit] watches from another thread.
  interface Running {
    /// Runs to completion, or until the calling thread is interrupted.
    RunResult run();

    long virtualNanos();

    /// Returns whether only the simulator has been busy since the last call, for example with
    /// loading classes. If so, the user's code is not to blame if virtual time has stalled.
    boolean isSimulatorBusy();

    /// Returns the thread that executes the run.
    Thread worker();
  }

  /// The name in reports, such as `Lease.java`.
  String name();

  /// Returns the user's innermost line in the stack of the thread that called [Running#run], or an
  /// empty string if there is none.
  default String line(StackTraceElement... stack) {
    return "";
  }

  /// Returns a copy that loads its classes afresh for every run. A protocol is unaffected.
  default Target withoutReuse() {
    return this;
  }

  /// Runs one seed on the calling thread.
  ///
  /// @param preemption how a program's threads are preempted. A protocol has no threads, and
  ///   ignores this
  /// @param limit executes each of the seed's runs under a time limit of its own
  RunResult run(Trial trial, Preemption preemption, Function<Running, RunResult> limit);

  /// Whether the code uses a known source of nondeterminism.
  default boolean mayBeNondeterministic() {
    return false;
  }

  /// Explains in a few sentences how or why two runs of one seed differ.
  ///
  /// @param observedDifference describes where the runs diverged; null if that was not observed
  String difference(TargetPlan plan, long seed, @Nullable String observedDifference);

  /// Whether the campaign may run this seed again, to record it or to check that it repeats.
  default boolean mayRepeat(TargetPlan plan, RunResult run) {
    return true;
  }

  /// Whether a run cannot affect later ones, except through reused classes.
  default boolean isIsolated() {
    return true;
  }

  /// Returns the command that runs a seed, without the options for the draws.
  default String command(TargetPlan plan, long seed) {
    return plan.commandPrefix() + " " + plan.dialect().option("seed", seed);
  }

  /// Whether shrinking may try fewer nodes. If so, the [#command] must name their number.
  default boolean isResizable() {
    return false;
  }

  /// Returns copies that inject faults for less time, shortest first, for shrinking to try.
  default List<Target> shorter() {
    return List.of();
  }
}
