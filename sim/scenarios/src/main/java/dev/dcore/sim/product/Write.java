package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.sim.program.Simulated;
import org.jspecify.annotations.Nullable;

/// Tracks the outcome of one write that a workload makes. Checks that a failed write never takes
/// effect, unless the failure was indeterminate. The outcome stays unknown if the caller crashes.
final class Write {
  @FunctionalInterface
  interface Call<T> {
    T run() throws DcoreException, InterruptedException;
  }

  final long calledNanos = Simulated.nanos();
  private final String description;
  private long acknowledgedNanos = Long.MAX_VALUE;
  private long observedNanos = Long.MAX_VALUE;

  /// The error if the write definitely failed, and otherwise null. Such a write must never take
  /// effect.
  private @Nullable DcoreException definiteFailure;

  /// Starts tracking a write.
  ///
  /// @param description names the write in error messages, such as `job 7 of n1`
  Write(String description) {
    this.description = description;
  }

  /// Performs the write, and records its outcome.
  <T> T perform(Call<T> call) throws DcoreException, InterruptedException {
    try {
      T answer = call.run();
      acknowledgedNanos = Simulated.nanos();
      return answer;
    } catch (DcoreException e) {
      if (!e.indeterminate()) {
        definiteFailure = e;
        checkFailedWriteHasNoEffect();
      }
      throw e;
    }
  }

  /// Records that a read or a handler has observed the write's effect.
  void markObserved() {
    observedNanos = Math.min(observedNanos, Simulated.nanos());
    checkFailedWriteHasNoEffect();
  }

  private void checkFailedWriteHasNoEffect() {
    if (isObserved() && definiteFailure != null) {
      String failure = definiteFailure.code() + " (" + definiteFailure.getMessage() + ")";
      check(false, "%s took effect, though it failed with %s", description, failure);
    }
  }

  boolean isObserved() {
    return observedNanos != Long.MAX_VALUE;
  }

  boolean hasDefinitelyFailed() {
    return definiteFailure != null;
  }

  boolean isAcknowledged() {
    return acknowledgedNanos != Long.MAX_VALUE;
  }

  /// Whether the store must contain the write: it was acknowledged or observed, and no restore can
  /// have undone it.
  boolean isDurable(RunState runState) {
    return (isAcknowledged() || isObserved())
        && !runState.mayBeUndone(calledNanos, Math.min(acknowledgedNanos, observedNanos));
  }

  @Override
  public String toString() {
    return description;
  }
}
