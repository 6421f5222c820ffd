package dev.dcore.sim.machines;

import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.runtime.Simulation;
import java.util.Map;
import java.util.function.Consumer;

/// Lets a test learn about the runs that its code starts with `Simulated.run`.
public interface RunListener {
  /// The listener for the runs that the calling thread starts.
  ScopedValue<RunListener> CURRENT = ScopedValue.newInstance();

  RunListener NONE = new RunListener() {};

  /// Called inside the run, with each call that creates a thread of `main`.
  default void onNewThread(StackWalker.StackFrame creator) {}

  /// Called after a run in which the simulator has refused something that `main` did.
  default void onRefused() {}

  /// Called before a run's first event.
  ///
  /// @return an action for the end of the run, unless it is skipped or abandoned. It receives the
  ///   number of faults that had an effect, by kind
  default Consumer<Map<FaultKind, Integer>> onStarted(Simulation simulation) {
    return _ -> {};
  }
}
