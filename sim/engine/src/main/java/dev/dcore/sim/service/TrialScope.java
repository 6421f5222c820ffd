package dev.dcore.sim.service;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.campaign.seeds.Assumption;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.monitoring.events.RunNotes;
import dev.dcore.sim.monitoring.evidence.Evidence;
import dev.dcore.sim.runtime.ParallelSeeds;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.scenario.RunResult.Verdict;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Calls a method that starts its own simulations, as part of a campaign's [Trial]. They take the
/// trial's draws and observers, so the campaign can shrink and record them. If there are several,
/// the result describes the last one, and has the notes of all. Confined to one thread.
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the type of a warning.
public final class TrialScope {
  private static final ScopedValue<TrialScope> CURRENT = ScopedValue.newInstance();

  private final Trial outer;

  /// The trial of the latest simulation.
  private Trial inner;

  private volatile @Nullable Simulation simulation;

  /// The latest simulation, if it is a cluster. It has no end, so it is read as late as possible.
  private @Nullable SimulatedCluster cluster;

  /// The latest simulation, if it is a program.
  private @Nullable RunResult program;

  private RunNotes notes = RunNotes.none();

  public TrialScope(Trial trial) {
    outer = trial;
    inner = trial;
  }

  /// Returns the trial for a simulation that the calling thread is about to start.
  public static Trial trial(long seed, int nodes) {
    if (!CURRENT.isBound()) {
      return new Trial(seed, nodes);
    }
    TrialScope scope = CURRENT.get();
    Trial outer = scope.outer;
    scope.inner =
        new Trial(
            seed,
            nodes,
            outer.faults(),
            outer.choices().copy(),
            outer.watch().andThen(it -> scope.simulation = it));
    return scope.inner;
  }

  /// Returns the calling thread's scope, if the trial belongs to it.
  public static Optional<TrialScope> of(Trial trial) {
    return CURRENT.isBound()
        ? Optional.of(CURRENT.get()).filter(it -> trial.equals(it.inner) || trial.equals(it.outer))
        : Optional.empty();
  }

  /// Calls the method once.
  ///
  /// @param judge returns the verdict for what the method has thrown
  public RunResult run(ParallelSeeds.Property method, Function<Throwable, Verdict> judge) {
    Throwable thrown = ScopedValue.where(CURRENT, this).call(() -> thrownBy(method));
    Verdict verdict;
    if (thrown == null) {
      boolean _ = inner.choices().warnIfStale();
      verdict = Verdict.PASSED;
    } else if (Assumption.hasFailed(thrown)) {
      verdict = Verdict.skipped(thrown.toString(), thrown);
    } else if (thrown instanceof RunFailed && program != null && !program.passed()) {
      verdict = program.verdict();
    } else {
      verdict = judge.apply(thrown);
    }
    RunResult last =
        cluster != null
            ? RunResult.of(cluster.simulation(), verdict, cluster.lately(), notes)
            : Objects.requireNonNullElseGet(program, () -> RunResult.of(outer.seed(), verdict));
    releaseCluster();
    return last.with(outer.seed(), verdict, notes);
  }

  private @Nullable Throwable thrownBy(ParallelSeeds.Property method) {
    try {
      method.check(outer.seed());
      return null;
    } catch (Throwable e) {
      return e;
    }
  }

  /// Returns the virtual time of the latest simulation. Any thread may call it.
  public long virtualNanos() {
    Simulation latest = simulation;
    return latest == null ? 0 : latest.queue().nowNanos();
  }

  /// Whether the latest simulation is a cluster.
  public boolean hasCluster() {
    return cluster != null;
  }

  void onStarted(SimulatedCluster next) {
    releaseCluster();
    cluster = next;
    program = null;
  }

  /// Receives the result of a program.
  public void onEnded(RunResult run) {
    releaseCluster();
    program = run;
    notes = notes.plus(run.notes());
  }

  void warn(Caveat warning) {
    notes = notes.plus(RunNotes.ofNodes(Collections.emptyMap(), new Evidence(), List.of(warning)));
  }

  private void releaseCluster() {
    if (cluster != null) {
      notes = notes.plus(RunNotes.ofNodes(cluster.faults(), cluster.evidence(), List.of()));
      cluster = null;
    }
  }
}
