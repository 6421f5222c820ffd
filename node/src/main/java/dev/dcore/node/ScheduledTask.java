package dev.dcore.node;

import dev.dcore.kernel.annotations.ExtensionPoint;
import java.time.Instant;

/// The work of a [schedule][Dcore#schedule]. It is called on a virtual thread and may block.
@ExtensionPoint
@FunctionalInterface
public interface ScheduledTask {
  /// Runs one tick.
  ///
  /// @param tick the time for which the run was planned. It increases with each run, so other
  ///   systems can use it as a fencing token
  /// @throws Exception if the run failed. The failure is reported, and the tick is not repeated
  void run(Instant tick) throws Exception;
}
