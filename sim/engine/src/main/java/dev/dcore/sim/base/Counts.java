package dev.dcore.sim.base;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Adds up maps of counters, such as the number of faults of each kind.
public final class Counts {
  private Counts() {}

  /// Returns the total for each key, sorted by key.
  public static <K extends Comparable<K>> Map<K, Integer> sum(Stream<Map<K, Integer>> counts) {
    Map<K, Integer> totals = new TreeMap<>();
    counts.forEach(each -> each.forEach((kind, times) -> totals.merge(kind, times, Integer::sum)));
    return totals;
  }
}
