package dev.dcore.kernel.internal.protocols.aggregation;

import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;

/// The aggregated values of a set of members, with one [Series] per published name. The members
/// exchange tables in [Aggregation]. Immutable.
public record Table(NavigableMap<String, Series> series) {
  /// The maximum number of names. The number is limited because every reply carries all names. If
  /// there are more, the first in alphabetical order are kept.
  public static final int NAMES_MAX = 128;

  public static final Table EMPTY = new Table(new TreeMap<>());

  public Table {
    series = first(NAMES_MAX, series);
  }

  /// Merges this table with another. The two tables must cover disjoint sets of members.
  Table plus(Table other) {
    return new Table(union(series, other.series, Series::plus));
  }

  /// Adds an offset to all times, to convert between clock readings and ages.
  Table shifted(long nanos) {
    return map(each -> new Series(each.all(), each.sampledNanos() + nanos, each.byTag()));
  }

  Table map(UnaryOperator<Series> change) {
    NavigableMap<String, Series> changed = new TreeMap<>(series);
    changed.replaceAll((_, each) -> change.apply(each));
    return new Table(changed);
  }

  static <V> NavigableMap<String, V> union(
      NavigableMap<String, V> one, NavigableMap<String, V> other, BinaryOperator<V> merger) {
    NavigableMap<String, V> union = new TreeMap<>(one);
    other.forEach((key, value) -> union.merge(key, value, merger));
    return union;
  }

  /// Returns the `count` entries with the lowest keys.
  ///
  /// Truncating a partial result in this way does not affect the cluster's totals. If a key is
  /// dropped here, at least `count` lower keys exist, so the final table would drop it too.
  static <V> NavigableMap<String, V> first(int count, NavigableMap<String, V> map) {
    NavigableMap<String, V> first = new TreeMap<>(map);
    while (first.size() > count) {
      first.pollLastEntry();
    }
    return Collections.unmodifiableNavigableMap(first);
  }
}
