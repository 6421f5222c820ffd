package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.ShownText;
import dev.dcore.sim.campaign.Assumption;
import dev.dcore.sim.campaign.FirstFailures;
import dev.dcore.sim.campaign.Shard;
import dev.dcore.sim.campaign.ShellWords;
import dev.dcore.sim.campaign.Workers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// Runs many seeds, each on one thread, several at a time. A run shares nothing with another, so
/// the results are the same whatever the number of threads.
@Internal
public final class ParallelSeeds {
  /// The system property that chooses one seed.
  public static final String SEED_PROPERTY = "dcore.seed";

  /// The system property that multiplies the number of seeds.
  public static final String TIMES_PROPERTY = "dcore.seeds.times";

  /// The system property that varies the seeds between builds. Half of the fixed seeds are replaced
  /// with *fresh* seeds, which are derived from the property's value.
  public static final String FRESH_PROPERTY = "dcore.seeds.fresh";

  private static final String SHARD_PROPERTY = "dcore.seeds.shard";

  /// The report lists every failing seed, and attaches the exception of the first. It also attaches
  /// at most this many exceptions of seeds that failed for other reasons.
  private static final int OTHER_REASONS_SHOWN = 2;

  /// The range from which the first fresh seed is chosen. These numbers are far from the fixed
  /// seeds, but still short enough to type.
  private static final long FRESH_MIN = 100_000_000;

  private static final long FRESH_MAX = 900_000_000;

  private ParallelSeeds() {}

  /// A property that must hold for each seed.
  @FunctionalInterface
  public interface Property {
    /// Checks the property for one seed.
    ///
    /// @throws Throwable if the property does not hold
    void check(long seed) throws Throwable;
  }

  /// Checks a property for seeds 1 to `count` on all cores, or only for the seed in
  /// `-Ddcore.seed=N`. Use this in a `main` method, and [dev.dcore.sim.junit.Seeds] in a test.
  ///
  /// @throws AssertionError listing each failing seed with the command that replays it
  public static void check(int count, Property property) {
    check(chosen(1, count), ParallelSeeds::commandOfThisProgram, property);
  }

  /// Like [#check(int, Property)], for the given seeds.
  ///
  /// @param replay returns the command that replays one seed
  public static void check(List<Long> seeds, LongFunction<String> replay, Property property) {
    FirstFailures first = new FirstFailures(System.err::println);
    List<Optional<Failure>> outcomes =
        Workers.run(
            Workers.fitting(),
            seeds,
            seed -> {
              try {
                property.check(seed);
                return Optional.empty();
              } catch (Throwable e) {
                if (seeds.size() > 1 && !Assumption.hasFailed(e)) {
                  first.onFailure(seed, e.toString(), replay.apply(seed));
                }
                return Optional.of(new Failure(seed, e));
              }
            });
    List<Failure> thrown = outcomes.stream().flatMap(Optional::stream).toList();
    List<Failure> failures =
        thrown.stream().filter(each -> !Assumption.hasFailed(each.cause)).toList();
    if (!failures.isEmpty()) {
      throw report(failures, seeds.size(), replay);
    } else if (!thrown.isEmpty()) {
      onSkipped(thrown, seeds.size());
    }
  }

  private record Failure(long seed, Throwable cause) {
    String headline() {
      return FirstFailures.headline(cause.toString());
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
      reasons.putIfAbsent(FirstFailures.reason(failure.headline()), failure.cause);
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
  /// - `-Ddcore.seeds.fresh=N` replaces the second half with consecutive seeds derived from N.
  /// - `-Ddcore.seeds.shard=I/N` keeps only one shard, which may be empty.
  public static List<Long> chosen(long first, int count) {
    Long singleSeed = Long.getLong(SEED_PROPERTY);
    if (singleSeed != null) {
      return List.of(singleSeed);
    }
    Shard shard = Shard.parse(System.getProperty(SHARD_PROPERTY, Shard.ALL.toString()));
    List<Long> seeds = seedsBeforeSharding(first, count * Integer.getInteger(TIMES_PROPERTY, 1));
    seeds.removeIf(seed -> !shard.contains(seed));
    return seeds;
  }

  private static List<Long> seedsBeforeSharding(long first, int count) {
    Long fresh = Long.getLong(FRESH_PROPERTY);
    if (fresh == null) {
      return range(first, count);
    }
    long firstFresh = Choices.seeded(fresh, "seeds").choice("first").between(FRESH_MIN, FRESH_MAX);
    List<Long> seeds = range(first, count - count / 2);
    seeds.addAll(range(firstFresh, count / 2));
    return seeds;
  }

  private static String commandOfThisProgram(long seed) {
    String property = "-D" + SEED_PROPERTY + "=";
    ProcessHandle.Info java = ProcessHandle.current().info();
    if (java.arguments().isEmpty()) { // Linux reports at most 4 KB of arguments.
      return "the same command, with " + property + seed + " after java";
    }
    return java.command().orElse("java")
        + " "
        + property
        + seed
        + " "
        + ShellWords.join(
            Stream.of(java.arguments().get()).filter(word -> !word.startsWith(property)).toList());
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
