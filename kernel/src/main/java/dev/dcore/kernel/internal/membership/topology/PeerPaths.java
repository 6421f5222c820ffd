package dev.dcore.kernel.internal.membership.topology;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.identity.IdTable;
import org.jspecify.annotations.Nullable;

/// Holds the measurements from this node's probes: the node's [Vivaldi] network coordinate, and
/// statistics on the direct network path to each member. Confined to the node's event loop.
///
/// Invariant: the measurements never affect whether a member is considered alive.
public final class PeerPaths {
  private static final long NEVER = Long.MIN_VALUE;

  /// Measurements of the direct path to one member.
  private static final class PathStats {
    /// When the last datagram arrived from the member.
    long heardNanos = NEVER;

    /// When the member last acknowledged a direct ping.
    long answeredNanos = NEVER;

    /// When a direct ping last timed out.
    long missedNanos = NEVER;

    // The last three round-trip times in nanoseconds, newest first; -1 means no sample.
    long lastRtt = -1;
    long secondRtt = -1;
    long thirdRtt = -1;
    @Nullable Coordinate coordinate;

    /// Returns the median of the last three samples, which filters out a single late reply (Ledlie,
    /// Gardner, Seltzer, NSDI 2007). With fewer samples, returns the minimum.
    long filteredRtt() {
      if (thirdRtt < 0) {
        return secondRtt < 0 ? lastRtt : Math.min(lastRtt, secondRtt);
      }
      return Math.max(
          Math.min(lastRtt, secondRtt), Math.min(Math.max(lastRtt, secondRtt), thirdRtt));
    }
  }

  private final Vivaldi vivaldi = new Vivaldi();
  private final IdTable<PathStats> byMember = new IdTable<>();

  /// Records a datagram that came directly from this member.
  public void heard(long nowNanos, NodeId member) {
    path(member).heardNanos = nowNanos;
  }

  /// Records that a direct ping timed out.
  public void missed(long nowNanos, NodeId member) {
    path(member).missedNanos = nowNanos;
  }

  /// Records the ack of a direct ping, and updates this node's coordinate.
  ///
  /// @param peerCoordinate the member's coordinate, or null if it sent no valid one
  public void answered(
      long nowNanos,
      NodeId self,
      NodeId member,
      long roundTripNanos,
      @Nullable Coordinate peerCoordinate) {
    PathStats path = path(member);
    path.answeredNanos = nowNanos;
    path.heardNanos = nowNanos;
    path.thirdRtt = path.secondRtt;
    path.secondRtt = path.lastRtt;
    path.lastRtt = roundTripNanos;
    if (peerCoordinate != null) {
      path.coordinate = peerCoordinate;
      // Both members compute the same hash but opposite signs. If their coordinates coincide, they
      // therefore move apart along the same axis.
      long pairHash = Mix.combine(member.low() ^ self.low(), member.high() ^ self.high());
      vivaldi.observe(
          pairHash, self.compareTo(member) > 0 ? 1 : -1, peerCoordinate, path.filteredRtt());
    }
  }

  /// Drops the measurements of a former member.
  public void forget(NodeId member) {
    byMember.remove(member);
  }

  /// Returns this node's coordinate.
  public Coordinate coordinate() {
    return vivaldi.coordinate();
  }

  /// Returns the coordinate that this member last sent, or null.
  public @Nullable Coordinate coordinate(NodeId member) {
    PathStats path = byMember.get(member);
    return path == null ? null : path.coordinate;
  }

  /// Returns the report on the direct path to a member. Values that have not been measured are -1.
  public PeerReport.Row row(long nowNanos, Member member) {
    PathStats path = byMember.get(member.id());
    return path == null
        ? new PeerReport.Row(member.id(), member.state(), -1, -1, -1, -1)
        : new PeerReport.Row(
            member.id(),
            member.state(),
            ago(nowNanos, path.heardNanos),
            ago(nowNanos, path.answeredNanos),
            ago(nowNanos, path.missedNanos),
            path.lastRtt);
  }

  private static long ago(long nowNanos, long atNanos) {
    return atNanos == NEVER ? -1 : nowNanos - atNanos;
  }

  private PathStats path(NodeId member) {
    PathStats stats = byMember.get(member);
    if (stats == null) {
      stats = new PathStats();
      byMember.put(member, stats);
    }
    return stats;
  }
}
