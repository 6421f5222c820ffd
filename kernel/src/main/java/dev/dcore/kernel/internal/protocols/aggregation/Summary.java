package dev.dcore.kernel.internal.protocols.aggregation;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/// The count, sum, minimum, maximum and histogram of values that cluster members have reported.
/// Immutable.
///
/// To find a value's bucket, the low bits of its floating-point representation are dropped. This
/// bounds the relative error, and keeps small integers exact. If a histogram has too many buckets,
/// one more bit is dropped, which merges neighbouring buckets. The result does not depend on the
/// order in which summaries are added.
public final class Summary {
  /// The largest magnitude of a value, chosen so that no sum overflows.
  public static final double MAGNITUDE_MAX = 1e100;

  /// Maximum number of buckets. It usually keeps an encoded histogram below a kilobyte.
  static final int BUCKETS_MAX = 256;

  private static final int FRACTION_BITS = 52;

  /// Minimum number of low bits dropped from a value. The remaining 7 bits of the fraction keep the
  /// error below 1 %.
  static final int SHIFT_MIN = FRACTION_BITS - 7;

  public static final Summary NONE =
      new Summary(
          0,
          0,
          Double.POSITIVE_INFINITY,
          Double.NEGATIVE_INFINITY,
          SHIFT_MIN,
          new long[0],
          new long[0]);

  private final int members;
  private final double sum;
  private final double min;
  private final double max;

  /// The number of low bits that are dropped from a value to get its bucket's key.
  final int shift;

  /// The keys of the buckets, in ascending order. A key is the bit pattern of a value's magnitude,
  /// shifted right by `shift`, and negated if the value is negative.
  final long[] keys;

  final long[] counts;

  Summary(int members, double sum, double min, double max, int shift, long[] keys, long[] counts) {
    this.members = members;
    this.sum = sum;
    this.min = min;
    this.max = max;
    this.shift = shift;
    this.keys = keys;
    this.counts = counts;
  }

  /// Returns whether a value can be aggregated. NaN, the infinities and magnitudes above
  /// `MAGNITUDE_MAX` cannot.
  public static boolean accepts(double value) {
    return Math.abs(value) <= MAGNITUDE_MAX;
  }

  /// Summarizes the values of one member. Values that are not [accepted][#accepts] are skipped.
  public static Summary of(double... values) {
    double[] sorted = Arrays.stream(values).filter(Summary::accepts).sorted().toArray();
    if (sorted.length == 0) {
      return NONE;
    }
    long[] keys = new long[sorted.length];
    long[] ones = new long[sorted.length];
    double sum = 0;
    for (int i = 0; i < sorted.length; i++) {
      long magnitude = Double.doubleToLongBits(Math.abs(sorted[i])) >>> SHIFT_MIN;
      keys[i] = sorted[i] < 0 ? -magnitude : magnitude;
      ones[i] = 1;
      sum += sorted[i];
    }
    // Merging with the empty summary combines equal keys and enforces the bucket limit.
    return new Summary(1, sum, sorted[0], sorted[sorted.length - 1], SHIFT_MIN, keys, ones)
        .plus(NONE);
  }

  /// Merges this summary with a summary from other members, and adds up the member counts. No
  /// member may have contributed to both.
  public Summary plus(Summary other) {
    return merge(other, members + other.members, Math.max(shift, other.shift));
  }

  /// Merges this summary with further values from the same member, which is counted only once.
  public Summary and(Summary more) {
    return merge(more, Math.max(members, more.members), Math.max(shift, more.shift));
  }

  private Summary merge(Summary other, int allMembers, int toShift) {
    long[] allKeys = new long[keys.length + other.keys.length];
    long[] allCounts = new long[allKeys.length];
    int size = 0;
    for (int i = 0, j = 0; i + j < allKeys.length; ) {
      boolean takeFromThis =
          j == other.keys.length || (i < keys.length && key(i, toShift) <= other.key(j, toShift));
      long key = takeFromThis ? key(i, toShift) : other.key(j, toShift);
      if (size == 0 || allKeys[size - 1] != key) {
        allKeys[size++] = key;
      }
      allCounts[size - 1] += takeFromThis ? counts[i++] : other.counts[j++];
    }
    if (size > BUCKETS_MAX) {
      return merge(other, allMembers, toShift + 1);
    }
    return new Summary(
        allMembers,
        sum + other.sum,
        Math.min(min, other.min),
        Math.max(max, other.max),
        toShift,
        Arrays.copyOf(allKeys, size),
        Arrays.copyOf(allCounts, size));
  }

  private long key(int index, int toShift) {
    return Long.signum(keys[index]) * (Math.abs(keys[index]) >>> (toShift - shift));
  }

  /// Returns the number of members that the values come from.
  public int members() {
    return members;
  }

  public long count() {
    return Arrays.stream(counts).sum();
  }

  public double sum() {
    return sum;
  }

  public double min() {
    return min;
  }

  public double max() {
    return max;
  }

  /// Returns how often each value occurs, after rounding toward zero.
  public SortedMap<Double, Long> buckets() {
    SortedMap<Double, Long> buckets = new TreeMap<>();
    for (int i = 0; i < keys.length; i++) {
      double magnitude = Double.longBitsToDouble(Math.abs(keys[i]) << shift);
      buckets.put(keys[i] < 0 ? -magnitude : magnitude, counts[i]);
    }
    return buckets;
  }

  /// Returns the maximum relative error of the rounding in [#buckets].
  public double relativeError() {
    return Math.min(1, Math.scalb(1.0, shift - FRACTION_BITS));
  }
}
