package dev.dcore.sim.machines;

import dev.dcore.sim.chaos.FaultKind;
import java.util.Map;

/// Lets a test learn about the runs that its code starts with `Simulated.run`.
public interface RunListener {
  /// The listener for the runs that the calling thread starts.
  ScopedValue<RunListener> CURRENT = ScopedValue.newInstance();

  RunListener NONE = new RunListener() {};

  /// Called inside the run, by a thread of the program that creates a thread.
  default void onNewThread() {}

  /// Called at the end of a run.
  ///
  /// @param faults the number of faults that had an effect, by kind
  default void onEnded(World world, Map<FaultKind, Integer> faults) {}
}
