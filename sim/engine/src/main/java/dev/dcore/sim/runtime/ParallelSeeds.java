package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.ShownText;
import dev.dcore.sim.base.Reasons;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.campaign.seeds.Assumption;
import dev.dcore.sim.campaign.seeds.SeedProperties;
import dev.dcore.sim.campaign.seeds.SeedRunner;
import dev.dcore.sim.campaign.seeds.Workers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// Runs many seeds, each on one thread, several at a time. A run shares nothing with another, so
/// the results are the same whatever the number of threads.
@Internal
public final class ParallelSeeds {
  /// The system property that chooses one seed.
  public static final String SEED_PROPERTY = SeedProperties.SEED;

  /// The system property that multiplies the number of seeds.
  public static final String TIMES_PROPERTY = SeedProperties.TIMES;

  /// The system property that varies the seeds between builds. Half of the fixed seeds are replaced
  /// with *fresh* seeds, which are derived from the property's value.
  public static final String FRESH_PROPERTY = SeedProperties.FRESH;

  /// The report lists every failing seed, and attaches the exception of the first. It also attaches
  /// at most this many exceptions of seeds that failed for other reasons.
  private static final int OTHER_REASONS_SHOWN = 2;

  /// A time budget ends early after this many failed or skipped seeds, whose exceptions are kept.
  private static final int TIMED_FAILURES_MAX = 10_000;

  private ParallelSeeds() {}

  /// A property that must hold for each seed.
  @FunctionalInterface
  public interface Property {
    /// Checks the property for one seed.
    ///
    /// @throws Throwable if the property does not hold
    void check(long seed) throws Throwable;
  }

  /// Checks a property for the given seeds, on all cores.
  ///
  /// @param replay returns the command that replays one seed
  /// @throws AssertionError listing each failing seed with the command that replays it
  public static void check(List<Long> seeds, LongFunction<String> replay, Property property) {
    SeedProperties properties = SeedProperties.ofSystem();
    SeedRunner runner = new SeedRunner(properties.scope(seeds), !properties.isQuiet());
    Queue<Failure> caught = new LinkedBlockingQueue<>();
    runner.run(
        seed -> {
          try {
            property.check(seed);
          } catch (Throwable e) {
            caught.add(new Failure(seed, e));
            if (!Assumption.hasFailed(e)) {
              runner.onFailure(seed, e.toString(), replay.apply(seed));
            }
          }
          return !properties.hasTimeBudget() || caught.size() < TIMED_FAILURES_MAX;
        });
    List<Failure> thrown = caught.stream().sorted(Comparator.comparingLong(Failure::seed)).toList();
    List<Failure> failures =
        thrown.stream().filter(each -> !Assumption.hasFailed(each.cause)).toList();
    if (!failures.isEmpty()) {
      throw report(failures, runner.finishedRuns(), replay);
    } else if (!thrown.isEmpty()) {
      onSkipped(thrown, runner.finishedRuns());
    }
  }

  private record Failure(long seed, Throwable cause) {
    String headline() {
      return Reasons.headline(cause.toString());
    }

    /// Returns the exception with a one-line message, because the report already has the full text.
    Throwable abridged() {
      if (headline().equals(cause.toString())) {
        return cause;
      }
      Throwable brief = new AssertionError(ShownText.of(headline()), cause.getCause());
      brief.setStackTrace(cause.getStackTrace());
      Stream.of(cause.getSuppressed()).forEach(brief::addSuppressed);
      return brief;
    }
  }

  private static void onSkipped(List<Failure> skipped, int seeds) {
    if (skipped.size() == seeds
        && skipped.getFirst().cause instanceof RuntimeException assumption) {
      throw assumption;
    }
    String reason = ShownText.of(skipped.getFirst().headline());
    System.err.println(
        "dcore: " + skipped.size() + " of " + seeds + " seeds are skipped: " + reason);
  }

  private static AssertionError report(
      List<Failure> failures, int seeds, LongFunction<String> replay) {
    Failure first = failures.getFirst();
    Map<String, Throwable> reasons = new LinkedHashMap<>();
    StringBuilder text = new StringBuilder(failures.size() + " of " + seeds + " seeds fail:");
    for (Failure failure : failures) {
      reasons.putIfAbsent(Reasons.of(failure.headline()), failure.cause);
      text.append("\n  seed ").append(failure.seed).append(": ");
      text.append(failure.seed == first.seed ? failure.cause.toString() : failure.headline());
      text.append("\n    again with: ").append(replay.apply(failure.seed));
    }
    AssertionError report = new AssertionError(ShownText.lines(text.toString()), first.abridged());
    reasons.values().stream().skip(1).limit(OTHER_REASONS_SHOWN).forEach(report::addSuppressed);
    return report;
  }

  /// Returns `count` consecutive seeds, as modified by these system properties:
  ///
  /// - `-Ddcore.seed=N` selects only seed N.
  /// - `-Ddcore.seeds.times=N` multiplies the count.
  /// - `-Ddcore.seeds.fresh=TEXT` replaces the second half with consecutive seeds derived from the
  ///   text.
  /// - `-Ddcore.seeds.shard=I/N` keeps only one shard, which may be empty.
  public static List<Long> chosen(long first, int count) {
    SeedProperties properties = SeedProperties.ofSystem();
    properties.checkNames(Warnings::printOnce);
    return new ArrayList<>(properties.seeds(first, count));
  }

  /// Runs the seeds on all cores.
  ///
  /// @param run runs one seed; an exception is rethrown once all seeds have finished
  /// @return the results in the order of the seeds
  public static <T> List<T> run(List<Long> seeds, LongFunction<T> run) {
    return Workers.run(Runtime.getRuntime().availableProcessors(), seeds, run);
  }

  /// Returns `count` consecutive seeds, starting at `first`.
  public static List<Long> range(long first, int count) {
    List<Long> seeds = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      seeds.add(first + i);
    }
    return seeds;
  }
}
