package dev.dcore.sim.product;

import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Uses one feature on all nodes, and checks its documented guarantees. One instance serves all
/// nodes of a run. A violation is an `AssertionError`.
interface FeatureWorkload {
  /// Returns the specification that determines on which nodes the workload runs.
  default ApplicationSpec spec(String name) {
    return ApplicationSpec.of(name);
  }

  /// Starts the workload on one node, like [dev.dcore.node.Application#start].
  ApplicationRun start(Load load);

  /// Checks the final state. Returns a description of what the workload is still waiting for, or
  /// empty if it is complete. Called repeatedly once the faults have ended and no new requests
  /// start.
  ///
  /// @param incarnations the running nodes
  default Optional<String> checkFinalState(List<Incarnation> incarnations)
      throws DcoreException, InterruptedException {
    return Optional.empty();
  }

  /// @throws AssertionError with this message, unless the condition holds
  @SuppressWarnings("AnnotateFormatMethod") // @FormatMethod would add a dependency for users.
  static void check(boolean condition, String format, Object... arguments) {
    if (!condition) {
      AssertionError violation = new AssertionError(String.format(Locale.ROOT, format, arguments));
      StackTraceElement[] stack = violation.getStackTrace();
      violation.setStackTrace(Arrays.copyOfRange(stack, 1, stack.length)); // Start at the checker.
      throw violation;
    }
  }
}
