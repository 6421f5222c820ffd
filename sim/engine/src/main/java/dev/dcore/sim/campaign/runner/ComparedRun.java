package dev.dcore.sim.campaign.runner;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.base.Plural;
import dev.dcore.sim.monitoring.TraceHash;
import dev.dcore.sim.monitoring.events.Content;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A run recorded for `--verify`, which runs each seed twice and compares the results.
///
/// @param outputHash a hash of everything that the program sent, wrote and printed
/// @param steps the run's outputs and preemptions, up to [#STEPS_MAX]. They show where two runs
///   diverged, even if the divergence cannot be reproduced
record ComparedRun(RunResult run, String outputHash, List<Step> steps) {
  private static final int STEPS_MAX = 100_000;

  /// One output or thread preemption in a run.
  ///
  /// @param hash the hash of the output's content, or 0 for a preemption
  record Step(long nanos, String machine, String action, int hash) {
    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%s %s at %.6f s", machine, action, nanos / 1e9);
    }
  }

  /// Observes a simulation, records its steps, and hashes its output.
  private record StepRecorder(Simulation simulation, TraceHash hash, List<Step> steps)
      implements Observer {
    @Override
    public void noted(TraceEvent event) {
      if (event instanceof Content content) {
        String text = content.text().get();
        if (!text.isEmpty()) {
          hash.event(0, 0, event);
          add(
              content.machine(),
              content.name() + " " + Plural.of(text.length(), "byte"),
              text.hashCode());
        }
      }
    }

    @Override
    public void preempted(@Nullable SimProcess process, String description) {
      // Omit the thread's name, which may contain a number assigned by the JVM.
      add(
          process == null ? "main" : process.name(),
          description.replaceFirst("\".*\"", "a thread"),
          0);
    }

    private void add(String machine, String action, int content) {
      if (steps.size() < STEPS_MAX) {
        steps.add(new Step(simulation.queue().nowNanos(), machine, action, content));
      }
    }

    @Override
    public boolean wants(TraceEvent.Level level) {
      return false; // No trace events are needed, at any level.
    }
  }

  static ComparedRun of(long seed, TargetPlan plan, RunLimit limit) {
    TraceHash hash = new TraceHash();
    List<Step> steps = new ArrayList<>();
    RunResult run =
        limit.run(
            plan.trial(
                seed,
                newSimulation ->
                    newSimulation.observe(
                        Observer.both(
                            newSimulation.observer(),
                            new StepRecorder(newSimulation, hash, steps)))));
    return new ComparedRun(run, hash.toString(), steps);
  }

  /// Returns whether two runs are identical. Call it only for runs that [RunLimit] did not stop.
  boolean equalTo(ComparedRun secondRun) {
    return run.equalTo(secondRun.run) && outputHash.equals(secondRun.outputHash);
  }

  /// Describes the first step at which the two runs differ. Returns empty if all recorded steps are
  /// equal.
  Optional<String> difference(ComparedRun secondRun) {
    int index = Arrays.mismatch(steps.toArray(), secondRun.steps.toArray());
    if (index < 0) {
      return Optional.empty();
    }
    String second =
        secondRun.step(index).equals(step(index)) ? "the bytes differ" : secondRun.step(index);
    return Optional.of("In the first run " + step(index) + ", in the second " + second + ".");
  }

  private String step(int index) {
    return index < steps.size() ? steps.get(index).toString() : "nothing more happens";
  }
}
