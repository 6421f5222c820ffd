package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.internal.base.Mix;

/// A hash of a node's whole member list. Anti-entropy compares these digests to detect differences.
/// Two lists with the same digest have the same members, incarnations and states, except with
/// probability 2^-64. The digest is a sum over the members, so an update takes constant time and
/// the order of updates does not matter.
///
/// The members are also divided into 256 buckets by the hash of their id, and each bucket has its
/// own sum. The digest of a wide [Range] of hashes can therefore be computed without scanning the
/// members.
final class ViewDigest {
  private static final int BUCKET_BITS = 8;
  private static final int BUCKETS = 1 << BUCKET_BITS;

  private final long[] sums = new long[BUCKETS];
  private final int[] counts = new int[BUCKETS];
  private long sum;

  long value() {
    return sum;
  }

  /// Adds a member.
  ///
  /// @param hash the hash of the member's id, see [MemberIndex#hash]
  /// @param rank its incarnation and state as one number, see [MemberIndex#rank]
  void add(long hash, long rank) {
    change(hash, part(hash, rank), 1);
  }

  /// Subtracts a member, which must have been added with the same rank.
  void subtract(long hash, long rank) {
    change(hash, -part(hash, rank), -1);
  }

  /// Returns whether this class can compute a range's digest, which requires that the range
  /// consists of whole buckets. For a narrower range, the caller must scan the members.
  static boolean canCompute(Range range) {
    return range.bits() <= BUCKET_BITS;
  }

  /// Returns the digest of a range of whole buckets.
  long sum(Range range) {
    long total = 0;
    for (int i = firstBucket(range); i < firstBucket(range) + bucketCount(range); i++) {
      total += sums[i];
    }
    return total;
  }

  /// Returns the number of members in a range of whole buckets.
  int count(Range range) {
    int total = 0;
    for (int i = firstBucket(range); i < firstBucket(range) + bucketCount(range); i++) {
      total += counts[i];
    }
    return total;
  }

  /// Returns one member's contribution to the digest.
  static long part(long hash, long rank) {
    return Mix.combine(hash, rank);
  }

  private void change(long hash, long part, int count) {
    int bucket = (int) (hash >>> (Long.SIZE - BUCKET_BITS));
    sums[bucket] += part;
    counts[bucket] += count;
    sum += part;
  }

  private static int firstBucket(Range range) {
    return (int) (range.lowest() >>> (Long.SIZE - BUCKET_BITS));
  }

  private static int bucketCount(Range range) {
    return 1 << (BUCKET_BITS - range.bits());
  }
}
