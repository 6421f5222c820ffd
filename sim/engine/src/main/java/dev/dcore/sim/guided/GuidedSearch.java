package dev.dcore.sim.guided;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;

/// A coverage-guided search for a failing run. Whereas `ParallelSeeds` executes independent runs,
/// this search *forks*: it replays an earlier run up to a rare state, and continues with new random
/// numbers. Suppose that a failure needs two events in a row, and that each occurs once in n runs.
/// Forking then finds it in about 2n runs instead of n².
///
/// Results are processed in the order in which the runs started. The search is therefore
/// reproducible, given the same first seed and number of threads.
public final class GuidedSearch {
  /// Executes one run. Called on several threads.
  @FunctionalInterface
  public interface Run {
    /// Runs the simulation with the seed and the forks of the given variant.
    ///
    /// @param coverage the coverage recorder, which this method must attach to the simulation with
    ///   [watch][Coverage#watch]
    /// @return whether the run passed
    boolean passes(Variant variant, Coverage coverage);
  }

  /// The progress of a search.
  ///
  /// @param runs the number of finished runs, up to the first failure
  /// @param forked the number of finished runs that were forks of earlier runs
  /// @param states the number of distinct [Coverage] states reached so far
  /// @param failure the run that failed, if any
  public record Status(long runs, long forked, int states, Optional<Variant> failure) {}

  private record RunResult(Variant variant, Coverage coverage, boolean passed) {}

  private GuidedSearch() {}

  /// Searches until a run fails or `shouldContinue` returns false.
  ///
  /// @param runsMax the maximum number of runs to start
  /// @param shouldContinue a predicate that is tested on the calling thread after each passing run
  public static Status run(
      long firstSeed, long runsMax, int threads, Run run, Predicate<Status> shouldContinue) {
    Archive archive = new Archive(firstSeed);
    Queue<CompletableFuture<RunResult>> inFlight = new ArrayDeque<>();
    // Queue extra runs, so that the other threads stay busy while the oldest run is awaited.
    int inFlightMax = 2 * threads - 1;
    Status status = new Status(0, 0, 0, Optional.empty());
    try (ExecutorService executor = Executors.newFixedThreadPool(threads)) {
      try {
        do {
          while (inFlight.size() < inFlightMax && status.runs + inFlight.size() < runsMax) {
            Variant variant = archive.next();
            inFlight.add(CompletableFuture.supplyAsync(() -> execute(run, variant), executor));
          }
          RunResult result = join(inFlight.remove());
          if (result.passed) {
            archive.add(result.variant, result.coverage);
          }
          status =
              new Status(
                  status.runs + 1,
                  status.forked + (result.variant.forks().isEmpty() ? 0 : 1),
                  archive.states(),
                  result.passed ? Optional.empty() : Optional.of(result.variant));
        } while (status.failure.isEmpty() && status.runs < runsMax && shouldContinue.test(status));
      } finally {
        inFlight.forEach(waiting -> waiting.cancel(false));
      }
    }
    return status;
  }

  private static RunResult execute(Run run, Variant variant) {
    Coverage coverage = new Coverage(variant.forks().lastNanos());
    return new RunResult(variant, coverage, run.passes(variant, coverage));
  }

  private static RunResult join(CompletableFuture<RunResult> run) {
    try {
      return run.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }
}
