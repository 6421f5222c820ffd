package dev.dcore.cli.sim;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// The runs of many seeds.
///
/// @param runs in the order of their seeds
/// @param <R> the result of one run
record Campaign<R>(List<R> runs, double wallSeconds) {
  /// Runs the seeds on all cores.
  ///
  /// @param isLast whether a result ends the campaign: seeds that have not started are skipped
  static <R> Campaign<R> run(List<Long> seeds, LongFunction<R> run, Predicate<R> isLast) {
    Map<Long, R> results = new ConcurrentSkipListMap<>();
    SeedRunner runner = new SeedRunner(new SeedRunner.Scope(0, seeds.size()));
    runner.run(
        index -> {
          R result = run.apply(seeds.get((int) index));
          results.put(index, result);
          return !isLast.test(result);
        });
    return new Campaign<>(List.copyOf(results.values()), runner.wallSeconds());
  }
}
