package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;

/// A gossiped report that most direct pings from `doubter` to `target` fail. It is also called a
/// doubt; see [GrayFailureDetector]. A report does not change any member's state. It cannot be
/// refuted, but it expires. If enough nodes report the same target, that target is removed from the
/// agreed member list (the stable view).
///
/// @param epoch the number of the doubter's probe period (see [ProbeSchedule]). It serves as a
///   timestamp that all members can compare
public record GrayReport(NodeId target, long incarnation, NodeId doubter, long epoch)
    implements Rumor {
  private static final int BYTES_MAX = 64;

  /// @throws IllegalArgumentException if the incarnation or the epoch is out of range
  public GrayReport {
    if (!Incarnation.valid(incarnation)) {
      throw new IllegalArgumentException("incarnation " + incarnation + " is out of range");
    }
    if (epoch < 0 || epoch > ProbeSchedule.EPOCH_MAX) {
      throw new IllegalArgumentException("epoch " + epoch + " is out of range");
    }
  }

  @Override
  public NodeId subject() {
    return target;
  }

  /// Returns whether `older` is a report from the same doubter, which this report supersedes.
  @Override
  public boolean replaces(Rumor older) {
    return older instanceof GrayReport other && other.doubter.equals(doubter);
  }

  @Override
  public int bytesMax() {
    return BYTES_MAX;
  }
}
