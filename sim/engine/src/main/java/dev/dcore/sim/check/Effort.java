package dev.dcore.sim.check;

import dev.dcore.kernel.annotations.Internal;
import java.time.Duration;

/// The resources and state-space reductions that the model checker uses. They decide whether a
/// search finishes, but never change its verdict.
///
/// @param threads the number of threads that explore states
/// @param memoryBytes the memory limit. The search stops early when its tables exceed this size, or
///   two thirds of the heap.
/// @param time the time limit, after which the search stops early
/// @param symmetry whether states that differ only by a renaming of nodes are explored once. The
///   search verifies which nodes are interchangeable
/// @param independence whether the search tries only one order of steps that do not affect each
///   other. It then also skips steps and messages that have no effect.
@Internal
public record Effort(
    int threads, long memoryBytes, Duration time, boolean symmetry, boolean independence) {
  /// Uses all cores and all reductions, with a time limit of one year.
  public static final Effort DEFAULT =
      new Effort(
          Runtime.getRuntime().availableProcessors(),
          Long.MAX_VALUE,
          Duration.ofDays(365),
          true,
          true);

  /// @throws IllegalArgumentException if a resource is not positive
  public Effort {
    if (threads < 1 || memoryBytes < 1 || !time.isPositive()) {
      throw new IllegalArgumentException("threads, memory and time must be positive");
    }
  }

  public Effort withThreads(int threads) {
    return new Effort(threads, memoryBytes, time, symmetry, independence);
  }

  public Effort withMemoryBytes(long memoryBytes) {
    return new Effort(threads, memoryBytes, time, symmetry, independence);
  }

  public Effort withTime(Duration time) {
    return new Effort(threads, memoryBytes, time, symmetry, independence);
  }
}
