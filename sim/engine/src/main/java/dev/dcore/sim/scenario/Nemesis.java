package dev.dcore.sim.scenario;

import dev.dcore.kernel.annotations.ExtensionPoint;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.SimProcess;

/// Injects faults during a [Scenario], on a schedule or in reaction to what the nodes do.
///
/// Get all randomness from [Faults], so that a failing run can be replayed and minimized from its
/// seed.
@ExtensionPoint
@FunctionalInterface
public interface Nemesis {
  /// Injects the simulator's built-in faults. The seed determines their kinds, times and victims.
  Nemesis RANDOM = Faults::injectRandomly;

  /// Schedules the faults. Called once, and must not advance time.
  void start(Faults faults);

  /// Called synchronously for each trace event of a node, even after the faults have ended. Use it
  /// to inject a fault at a critical moment that random timing would rarely hit.
  default void onEvent(Faults faults, SimProcess node, TraceEvent event) {}
}
