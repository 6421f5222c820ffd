package dev.dcore.kernel.internal.membership.stable;

/// Encodes Paxos ballot numbers. Each agreed member list (`StableView`) has one Paxos instance,
/// which decides the next list.
///
/// ```text
/// bit 52          20 19              0
///     +-------------+----------------+
///     |    round    |  index + 1     |      0: no ballot
///     +-------------+----------------+
/// ```
///
/// The index is the proposer's position in the view's member list, so no two proposers share a
/// ballot.
final class Ballot {
  static final long NONE = 0;
  private static final int INDEX_BITS = 20;

  /// The highest valid ballot, which no correct proposer ever reaches. Messages with a higher
  /// ballot are rejected.
  static final long MAX = 1L << 52;

  private Ballot() {}

  static long of(long round, int index) {
    return (round << INDEX_BITS) | (index + 1);
  }

  static long round(long ballot) {
    return ballot >>> INDEX_BITS;
  }

  /// Returns whether this is the lowest ballot, which belongs to the view's first member. No value
  /// can have been accepted in a lower ballot, so that member may skip phase 1 of Paxos. It may do
  /// so only once.
  static boolean isFirst(long ballot) {
    return ballot == of(0, 0);
  }

  /// @throws IllegalArgumentException if the ballot is out of range
  static void require(long ballot) {
    if (ballot <= 0 || ballot > MAX) {
      throw new IllegalArgumentException("ballot " + ballot + " is out of range");
    }
  }
}
