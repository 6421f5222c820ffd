package dev.dcore.kernel.internal.membership.swim;

/// A range of members, consisting of those whose id hash ([MemberIndex#hash]) starts with a given
/// prefix.
///
/// Ranges form a Merkle-style tree with 16 children per node. The [Reconciler] descends this tree
/// to find where two member lists differ.
///
/// @param bits the length of the prefix, a multiple of 4 from 0 to [#BITS_MAX]
/// @param prefix the value of the prefix
record Range(int bits, int prefix) {
  static final Range ALL = new Range(0, 0);

  /// The maximum length of a prefix. A range with a prefix this long nearly always holds at most
  /// one member, unless the ids were chosen to collide.
  static final int BITS_MAX = 28;

  static final int CHILDREN = 16;
  private static final int CHILD_BITS = 4;

  /// @throws IllegalArgumentException if the length or the prefix is invalid
  Range {
    if (bits < 0 || bits > BITS_MAX || bits % CHILD_BITS != 0) {
      throw new IllegalArgumentException("invalid length of a range's prefix: " + bits);
    }
    if (prefix < 0 || prefix >= 1 << bits) {
      throw new IllegalArgumentException("a range's prefix is out of range for its length");
    }
  }

  /// Returns whether the range has children.
  boolean divides() {
    return bits < BITS_MAX;
  }

  Range child(int number) {
    return new Range(bits + CHILD_BITS, prefix << CHILD_BITS | number);
  }

  boolean contains(long hash) {
    return bits == 0 || hash >>> (Long.SIZE - bits) == prefix;
  }

  /// Returns the lowest hash in the range, in unsigned order.
  long lowest() {
    return bits == 0 ? 0 : (long) prefix << (Long.SIZE - bits);
  }
}
