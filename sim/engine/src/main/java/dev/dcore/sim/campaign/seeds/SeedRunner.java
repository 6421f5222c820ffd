package dev.dcore.sim.campaign.seeds;

import dev.dcore.kernel.internal.base.TypedSpan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Hands seeds to workers in order, and reports progress and failures on stderr. A seed that has
/// started finishes, unless a worker dies. An instance can be used once. Thread-safe.
public final class SeedRunner {
  /// Which seeds to run, and within which limits.
  ///
  /// @param shard the part of the campaign that these seeds are
  /// @param time the time after which no seed starts; null for no limit
  /// @param jobs the number of concurrent runs
  public record Scope(
      List<Long> seeds, Shard shard, @Nullable Duration time, int jobs, boolean failFast) {
    /// Creates a scope that runs consecutive seeds, on all cores and without a time limit.
    public Scope(long first, long count) {
      this(
          SeedList.of(first, count, Shard.ALL),
          Shard.ALL,
          null,
          Runtime.getRuntime().availableProcessors(),
          false);
    }

    /// Whether the whole campaign has only one seed, as a replay does.
    public boolean isSingleSeed() {
      return seeds.size() == 1 && shard.count() == 1;
    }
  }

  private final Scope scope;
  private final boolean showsProgress;
  private final Progress progress = new Progress();
  private final long startNanos = System.nanoTime();
  private final FirstFailures failures = new FirstFailures(Progress::announce);
  private final List<Thread> busy = new ArrayList<>();
  private boolean hasDeadWorker;
  private int startedRuns;
  private int finishedRuns;
  private boolean stopped;
  private @Nullable Duration totalDuration;

  public SeedRunner(Scope scope) {
    this(scope, true);
  }

  public SeedRunner(Scope scope, boolean showsProgress) {
    this.showsProgress = showsProgress;
    this.scope = scope;
  }

  /// Runs the seeds, and returns when all runs have finished.
  ///
  /// @param run runs one seed, and returns whether to continue. If it throws, the other workers are
  ///   interrupted, and the exception is rethrown here
  /// @throws IllegalStateException if the calling thread is interrupted
  public void run(LongPredicate run) {
    var _ =
        Workers.run(scope.jobs, SeedList.of(0, scope.jobs, Shard.ALL), _ -> work(run), this::stop);
    progress.clear();
    synchronized (this) {
      totalDuration = elapsed();
    }
  }

  private boolean work(LongPredicate run) {
    try {
      for (Long seed = takeNextSeed(); seed != null; seed = takeNextSeed()) {
        onEnded(run.test(seed));
      }
    } catch (Throwable e) {
      if (onDeath()) {
        throw e;
      }
    }
    return true;
  }

  /// Returns whether this worker is the first to die. The others may die of its interrupt.
  private synchronized boolean onDeath() {
    boolean isFirst = !hasDeadWorker;
    hasDeadWorker = true;
    stopped = true;
    busy.forEach(Thread::interrupt);
    return isFirst;
  }

  private synchronized void stop() {
    stopped = true;
  }

  private synchronized @Nullable Long takeNextSeed() {
    boolean pastTimeLimit =
        startedRuns > 0 && scope.time != null && elapsed().compareTo(scope.time) >= 0;
    if (stopped || pastTimeLimit || startedRuns == scope.seeds.size()) {
      return null;
    }
    busy.add(Thread.currentThread());
    return scope.seeds.get(startedRuns++);
  }

  private synchronized void onEnded(boolean shouldContinue) {
    busy.remove(Thread.currentThread());
    boolean _ = Thread.interrupted(); // An interrupt concerns only the seed that it hit.
    stopped |= !shouldContinue;
    finishedRuns++;
    if (showsProgress) {
      showProgress();
    }
  }

  private void showProgress() {
    if (scope.time == null) {
      progress.showCompleted(finishedRuns, scope.seeds.size(), "runs");
    } else {
      Duration remaining = Duration.ofSeconds(Math.max(1, scope.time.minus(elapsed()).toSeconds()));
      progress.show(
          String.format(
              Locale.ROOT,
              "%,d runs, %s left",
              finishedRuns,
              TypedSpan.text(remaining.toMillis())));
    }
  }

  public synchronized void onFailure(long seed, String why, String replay) {
    stopped |= scope.failFast;
    if (!scope.isSingleSeed() && !hasDeadWorker) {
      failures.onFailure(seed, why, replay);
    }
  }

  public synchronized double wallSeconds() {
    return (totalDuration == null ? elapsed() : totalDuration).toNanos() / 1e9;
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }
}
