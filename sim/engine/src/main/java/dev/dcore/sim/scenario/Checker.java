package dev.dcore.sim.scenario;

import dev.dcore.kernel.annotations.ExtensionPoint;
import java.util.List;

/// Checks the outcome of a [Scenario] after its faults have ended.
@ExtensionPoint
@FunctionalInterface
public interface Checker {
  /// Returns a description of each violation, or an empty list if there are none. An implementation
  /// may first advance simulated time to let the cluster recover. It may also report a violation by
  /// throwing an [AssertionError].
  List<String> check();
}
