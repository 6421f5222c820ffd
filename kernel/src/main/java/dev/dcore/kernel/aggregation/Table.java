package dev.dcore.kernel.aggregation;

import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;

/// All that a set of members publishes, by name. Immutable.
public record Table(NavigableMap<String, Series> series) {
  /// Every name travels in every reply. Beyond this many, the first in alphabetical order stay.
  public static final int NAMES_MAX = 128;

  public static final Table EMPTY = new Table(new TreeMap<>());

  public Table {
    series = first(NAMES_MAX, series);
  }

  /// Returns the table of two disjoint sets of members.
  Table plus(Table other) {
    return new Table(union(series, other.series, Series::plus));
  }

  /// Moves all times, to convert them between a clock and ages.
  Table shifted(long nanos) {
    return map(each -> new Series(each.all(), each.sampledNanos() + nanos, each.byTag()));
  }

  Table map(UnaryOperator<Series> change) {
    NavigableMap<String, Series> changed = new TreeMap<>(series);
    changed.replaceAll((_, each) -> change.apply(each));
    return new Table(changed);
  }

  static <V> NavigableMap<String, V> union(
      NavigableMap<String, V> one, NavigableMap<String, V> other, BinaryOperator<V> plus) {
    NavigableMap<String, V> union = new TreeMap<>(one);
    other.forEach((key, value) -> union.merge(key, value, plus));
    return union;
  }

  /// A key among the first of a union is among the first of each part that has it. So the entries
  /// that survive this limit at the root are complete.
  static <V> NavigableMap<String, V> first(int count, NavigableMap<String, V> map) {
    NavigableMap<String, V> first = new TreeMap<>(map);
    while (first.size() > count) {
      first.pollLastEntry();
    }
    return Collections.unmodifiableNavigableMap(first);
  }
}
