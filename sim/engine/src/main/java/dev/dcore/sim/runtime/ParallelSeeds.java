package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.campaign.seeds.Assumption;
import dev.dcore.sim.campaign.seeds.SeedProperties;
import dev.dcore.sim.campaign.seeds.SeedRunner;
import dev.dcore.sim.campaign.seeds.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongFunction;

/// Runs many seeds, each on one thread, several at a time. A run shares nothing with another, so
/// the results are the same whatever the number of threads.
@Internal
public final class ParallelSeeds {

  private ParallelSeeds() {}

  /// A property that must hold for each seed.
  @FunctionalInterface
  public interface Property {
    /// Checks the property for one seed.
    ///
    /// @throws Throwable if the property does not hold
    void check(long seed) throws Throwable;
  }

  /// Checks a property for the given seeds, without a campaign's shrinking and report. The tests
  /// that `--junit` writes call this.
  ///
  /// @param replay returns the command that replays one seed
  /// @throws AssertionError naming the failing seeds, with the first one's exception as its cause
  public static void check(List<Long> seeds, LongFunction<String> replay, Property property) {
    NavigableMap<Long, Throwable> failures = new ConcurrentSkipListMap<>();
    NavigableMap<Long, Throwable> skipped = new ConcurrentSkipListMap<>();
    new SeedRunner(SeedProperties.ofSystem().scope(seeds), false)
        .run(
            seed -> {
              try {
                property.check(seed);
              } catch (Throwable e) {
                (Assumption.hasFailed(e) ? skipped : failures).put(seed, e);
              }
              return true;
            });
    if (!failures.isEmpty()) {
      Map.Entry<Long, Throwable> first = failures.firstEntry();
      String text =
          "these seeds fail: %s\n  seed %s: %s\n  again: %s"
              .formatted(
                  failures.keySet(),
                  first.getKey(),
                  first.getValue(),
                  replay.apply(first.getKey()));
      throw new AssertionError(ShownText.lines(text), first.getValue());
    } else if (!seeds.isEmpty()
        && skipped.size() == seeds.size()
        && skipped.firstEntry().getValue() instanceof RuntimeException assumption) {
      throw assumption;
    }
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
    properties.check();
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
