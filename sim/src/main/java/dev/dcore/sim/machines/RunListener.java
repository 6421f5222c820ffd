package dev.dcore.sim.machines;

import dev.dcore.sim.chaos.FaultKind;
import java.util.Map;

/// Lets a test learn about the runs that its code starts with `Simulated.run`.
public interface RunListener {
  /// The listener for the runs that the calling thread starts.
  ScopedValue<RunListener> CURRENT = ScopedValue.newInstance();

  RunListener NONE = new RunListener() {};

  /// Called inside the run, with each call that creates a thread of `main`.
  default void onNewThread(StackWalker.StackFrame creator) {}

  /// Called after a run in which the simulator has refused something that `main` did.
  default void onRefused() {}

  /// Called at the end of a run.
  ///
  /// @param faults the number of faults that had an effect, by kind
  default void onEnded(World world, Map<FaultKind, Integer> faults) {}
}
