package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.internal.base.Mix;

/// A schedule that all nodes share, under which each member is probed by exactly one other member
/// per period.
///
/// ```text
/// members by id:   0   1   2   3   4   5      epoch e: shift s(e), at most 64
///                  |___________^               member i probes member (i + s) mod n
///                      |___________^
/// ```
///
/// Nodes with the same members and epoch compute the same permutation, which has no fixed points.
/// Shifts are small, so a member that some nodes do not know affects only the targets of its few
/// predecessors.
///
/// The epoch is a logical clock that pings carry. At the start of each period, a node increments
/// its epoch or adopts the highest one received. All nodes therefore follow the node whose periods
/// start first.
///
/// A crashed member is probed after 7/12 of a period on average, and always within two. Random
/// probing takes one period on average, and SWIM's round robin up to 2n - 1 (section 4.3).
///
/// Invariant: the epoch never decreases, and never exceeds [#EPOCH_MAX].
final class ProbeSchedule {
  /// Maximum epoch. 2^40 periods of one second are 35,000 years, so a higher epoch must be forged.
  /// A node that reaches the limit keeps probing the same member.
  static final long EPOCH_MAX = 1L << 40;

  /// The maximum shift, and therefore the number of members that take turns probing a given member.
  /// It is large enough that a few faulty probers matter little. It is kept small because the
  /// member lists in a large cluster always differ slightly, and each difference disturbs up to
  /// this many probers.
  private static final int SHIFT_MAX = 64;

  /// Maximum amount by which received epochs advance the local epoch in one period. The first epoch
  /// received is exempt. Without this limit, one forged ping could push all nodes to [#EPOCH_MAX].
  /// A node that is further behind, after a long pause, catches up over several periods and keeps
  /// probing meanwhile.
  static final int LEAP_MAX = 1 << 12;

  private long epoch;

  /// The highest epoch received, after clamping; 0 before the first.
  private long highestReceived;

  /// Returns the epoch of the current period.
  long epoch() {
    return epoch;
  }

  /// Records the epoch that arrived in a member's ping, clamped to at most `LEAP_MAX` ahead of the
  /// local epoch. The first epoch received is not clamped, but it is ignored if it exceeds half of
  /// `EPOCH_MAX`.
  void witness(long other) {
    long limit = highestReceived == 0 ? EPOCH_MAX / 2 : epoch + LEAP_MAX;
    if (highestReceived > 0 || other <= limit) {
      highestReceived = Math.max(highestReceived, Math.min(other, limit));
    }
  }

  /// Starts the next period.
  void advance() {
    epoch = Math.min(EPOCH_MAX, Math.max(epoch + 1, highestReceived));
  }

  /// Returns the distance between a prober and its target in the sorted member list.
  ///
  /// @param members 2 or more, the prober included
  static int shift(long epoch, int members) {
    return 1
        + (int) Math.unsignedMultiplyHigh(Mix.finish(epoch), Math.min(SHIFT_MAX, members - 1L));
  }

  /// Returns the position of the member that the member at `position` probes.
  static int target(long epoch, int position, int members) {
    return (int) (((long) position + shift(epoch, members)) % members);
  }
}
