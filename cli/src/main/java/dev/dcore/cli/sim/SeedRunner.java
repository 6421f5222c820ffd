package dev.dcore.cli.sim;

import dev.dcore.cli.command.SpanConverter;
import dev.dcore.sim.campaign.FirstFailures;
import dev.dcore.sim.campaign.Shard;
import dev.dcore.sim.campaign.Workers;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.time.Duration;
import java.util.Locale;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Hands seeds to workers in order, and reports progress and failures on stderr. A seed that has
/// started always finishes. An instance can be used once. Thread-safe.
final class SeedRunner {
  /// Which seeds to run, and within which limits. A range of seeds can be split into N shards, each
  /// of which takes every Nth seed. A runner runs one shard.
  ///
  /// @param seeds the number of consecutive seeds in the whole range, across all shards
  /// @param time the time after which no seed starts; null for no limit
  /// @param jobs the number of concurrent runs
  record Scope(
      long first, long seeds, Shard shard, @Nullable Duration time, int jobs, boolean failFast) {
    /// Creates a scope that runs every seed in the range, on all cores and without a time limit.
    Scope(long first, long seeds) {
      this(first, seeds, Shard.ALL, null, Runtime.getRuntime().availableProcessors(), false);
    }

    /// The number of seeds in the shard.
    int size() {
      return Math.toIntExact(Math.ceilDiv(seeds - shard.offset(first), shard.count()));
    }

    long seed(int index) {
      return first + shard.offset(first) + (long) index * shard.count();
    }
  }

  private final Scope scope;
  private final Progress progress = new Progress();
  private final long startNanos = System.nanoTime();
  private final FirstFailures failures = new FirstFailures(Progress::announce);
  private int startedRuns;
  private int finishedRuns;
  private boolean stopped;
  private @Nullable Duration totalDuration;

  SeedRunner(Scope scope) {
    this.scope = scope;
  }

  /// Runs the seeds, and returns when all runs have finished.
  ///
  /// @param run runs one seed, and returns whether to continue. If it throws, no more seeds start,
  ///   and the exception is rethrown here
  void run(LongPredicate run) {
    var _ = Workers.run(scope.jobs, ParallelSeeds.range(0, scope.jobs), _ -> work(run));
    progress.clear();
    synchronized (this) {
      totalDuration = elapsed();
    }
  }

  private boolean work(LongPredicate run) {
    for (Long seed = takeNextSeed(); seed != null; seed = takeNextSeed()) {
      boolean shouldContinue = false;
      try {
        shouldContinue = run.test(seed);
      } finally {
        onEnded(shouldContinue);
      }
    }
    return true;
  }

  private synchronized @Nullable Long takeNextSeed() {
    boolean pastTimeLimit =
        startedRuns > 0 && scope.time != null && elapsed().compareTo(scope.time) >= 0;
    return stopped || pastTimeLimit || startedRuns == scope.size()
        ? null
        : scope.seed(startedRuns++);
  }

  private synchronized void onEnded(boolean shouldContinue) {
    stopped |= !shouldContinue;
    finishedRuns++;
    if (scope.time == null) {
      progress.showCompleted(finishedRuns, scope.size(), "runs");
    } else {
      Duration remaining = Duration.ofSeconds(Math.max(1, scope.time.minus(elapsed()).toSeconds()));
      progress.show(
          String.format(
              Locale.ROOT,
              "%,d runs, %s left",
              finishedRuns,
              SpanConverter.text(remaining.toMillis())));
    }
  }

  synchronized void onFailure(long seed, String why, String replay) {
    stopped |= scope.failFast;
    if (scope.seeds > 1) {
      failures.onFailure(seed, why, replay);
    }
  }

  synchronized double wallSeconds() {
    return (totalDuration == null ? elapsed() : totalDuration).toNanos() / 1e9;
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }
}
