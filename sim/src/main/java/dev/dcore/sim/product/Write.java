package dev.dcore.sim.product;

import static dev.dcore.sim.product.Workload.check;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.sim.program.Simulated;

/// A call that changes something, and what its caller knows of it. A call that failed has no
/// effect, ever, unless the failure is indeterminate. One whose caller crashed stays unknown.
final class Write {
  @FunctionalInterface
  interface Call<T> {
    T run() throws DcoreException, InterruptedException;
  }

  final long calledNanos = Simulated.nanos();
  private final String words;
  private long answeredNanos = Long.MAX_VALUE;
  private long seenNanos = Long.MAX_VALUE;
  private String refusal = "";

  /// @param words such as `job 7 of n1`
  Write(String words) {
    this.words = words;
  }

  <T> T make(Call<T> call) throws DcoreException, InterruptedException {
    try {
      T answer = call.run();
      answeredNanos = Simulated.nanos();
      return answer;
    } catch (DcoreException e) {
      if (!e.indeterminate()) {
        refusal = e.code() + " (" + e.getMessage() + ")";
        checkRefusal();
      }
      throw e;
    }
  }

  /// Its effect shows.
  void see() {
    seenNanos = Math.min(seenNanos, Simulated.nanos());
    checkRefusal();
  }

  private void checkRefusal() {
    check(
        !isSeen() || refusal.isEmpty(), "%s took effect, though it failed with %s", words, refusal);
  }

  boolean isSeen() {
    return seenNanos != Long.MAX_VALUE;
  }

  boolean isRefused() {
    return !refusal.isEmpty();
  }

  boolean isAcknowledged() {
    return answeredNanos != Long.MAX_VALUE;
  }

  /// Whether the store must have it: it was acknowledged or its effect has shown, and no restore
  /// can have taken it back.
  boolean isDurable(Course course) {
    return (isAcknowledged() || isSeen())
        && !course.mayBeUndone(calledNanos, Math.min(answeredNanos, seenNanos));
  }

  @Override
  public String toString() {
    return words;
  }
}
