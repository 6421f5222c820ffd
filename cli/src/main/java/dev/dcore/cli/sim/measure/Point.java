package dev.dcore.cli.sim.measure;

import static java.util.Objects.requireNonNull;

import dev.dcore.sim.costs.Usage;
import dev.dcore.sim.experiment.LoadResult;
import dev.dcore.sim.experiment.Measurement;
import dev.dcore.sim.experiment.Staleness;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// One data point of `dcore sim measure`. It holds the results of one protocol for one combination
/// of parameter values (a [Variant]). There is one result for each seed.
///
/// @param stale empty unless the variant allows stale reads
record Point(String protocol, Variant variant, List<LoadResult> results, List<Staleness> stale) {
  boolean isLinearizable() {
    return stale.stream().allMatch(it -> it.violation().isEmpty());
  }

  Estimate staleness(ToDoubleFunction<Staleness> figure) {
    return Estimate.of(stale.stream().mapToDouble(figure));
  }

  private List<Measurement> runs() {
    return results.stream().map(LoadResult::figures).toList();
  }

  /// Returns the fraction of a region's operations that failed, times `scale` (100 for percent).
  Estimate failed(String region, int scale) {
    return Estimate.of(
        results.stream()
            .mapToDouble(it -> scale * requireNonNull(it.failedByRegion().get(region))));
  }

  Estimate estimate(ToDoubleFunction<Measurement> figure) {
    return Estimate.of(runs().stream().mapToDouble(figure));
  }

  Estimate estimate(String region, ToDoubleFunction<Measurement.Latency> figure) {
    return estimate(run -> figure.applyAsDouble(requireNonNull(run.regions().get(region))));
  }

  /// The names of the regions that have clients.
  List<String> regions() {
    return List.copyOf(runs().getFirst().regions().keySet());
  }

  /// The name of each node's region.
  List<String> placement() {
    List<String> names = variant.setup().costs().regions().names();
    return variant.setup().placement().stream().map(names::get).toList();
  }

  /// Returns the error of the first failed operation in these runs, or null if none failed.
  @Nullable String firstFailure() {
    return runs().stream()
        .map(Measurement::firstFailure)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /// Returns whether the system was saturated in at least half of the runs.
  boolean isSaturated() {
    return 2 * runs().stream().filter(Measurement::saturated).count() >= runs().size();
  }

  boolean hasRecovered() {
    return runs().stream().allMatch(Measurement::recovered);
  }

  /// Takes the busiest resource of each run, and returns the one with the median utilization.
  Usage busiest() {
    return runs().stream()
        .map(Measurement::busiest)
        .sorted(Comparator.comparingDouble(Usage::share))
        .toList()
        .get(runs().size() / 2);
  }

  /// Names the busiest resource, such as `n1 processor`.
  String busiestName() {
    Usage busiest = busiest();
    return "n" + (busiest.machine() + 1) + " " + busiest.resource().name().toLowerCase(Locale.ROOT);
  }
}
