package dev.dcore.sim.scenario;

import dev.dcore.kernel.annotations.ExtensionPoint;

/// Sends requests to the cluster during a [Scenario].
@ExtensionPoint
@FunctionalInterface
public interface Workload {
  /// Schedules the requests. Called once, and must not advance time.
  void start(Timeline timeline);
}
