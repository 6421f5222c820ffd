package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// A summary of the values that members publish under one name. Immutable.
///
/// @param members the number of distinct members whose values are included
/// @param age an upper bound on the age of the oldest sample. If the aggregates are grouped by a
///   tag, this bound is computed over all groups, not only this one
/// @param count the number of values. A member that publishes a number contributes one value, and a
///   member that publishes a histogram contributes all of its recorded values
/// @param buckets maps each value, rounded toward zero, to the number of times that it occurs
/// @param relativeError the maximum relative error of that rounding
@Api
public record Aggregate(
    int members,
    Duration age,
    long count,
    double sum,
    double min,
    double max,
    SortedMap<Double, Long> buckets,
    double relativeError) {
  /// Copies the buckets.
  public Aggregate {
    buckets = Collections.unmodifiableSortedMap(new TreeMap<>(buckets));
  }

  /// Returns the arithmetic mean of the values.
  public double mean() {
    return sum / count;
  }

  /// Returns the smallest value that at least this percentage of the values do not exceed, within
  /// [#relativeError].
  ///
  /// @param percent from 0 to 100, such as 50 for the median
  /// @throws IllegalArgumentException if `percent` is outside that range
  public double percentile(double percent) {
    if (!(percent >= 0 && percent <= 100)) {
      throw new IllegalArgumentException("a percentile must be from 0 to 100, not " + percent);
    }
    long rank = (long) Math.ceil(percent * count / 100);
    if (rank <= 1) {
      return min;
    }
    long cumulativeCount = 0;
    for (Map.Entry<Double, Long> bucket : buckets.entrySet()) {
      cumulativeCount += bucket.getValue();
      if (cumulativeCount >= rank && rank < count) {
        return Math.clamp(bucket.getKey(), min, max);
      }
    }
    return max;
  }
}
