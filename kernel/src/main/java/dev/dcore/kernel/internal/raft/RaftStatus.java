package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.identity.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A point-in-time view of one Raft node, for status reports and for the choice of voters.
///
/// @param leader null when none is known
/// @param durable the last index that is durable on this node
/// @param boundary the last index that has been compacted out of memory
/// @param backlogBytes the memory held by entries that are not yet both durable and applied
/// @param followers the progress of each peer; empty unless this node is the leader
public record RaftStatus(
    Role role,
    long term,
    @Nullable NodeId leader,
    long lastIndex,
    long durable,
    long commit,
    long boundary,
    long backlogBytes,
    Configuration configuration,
    List<Follower> followers) {
  public RaftStatus {
    followers = List.copyOf(followers);
  }

  /// The leader's view of a follower or learner.
  ///
  /// @param votes whether the peer is a voter
  /// @param able whether the peer supports every feature and command that a voter needs
  /// @param mode how the leader replicates to the peer: `probe`, `replicate` or `snapshot`
  /// @param match the peer's match index
  /// @param heardAgoNanos the time since the peer's last reply
  public record Follower(
      NodeId id, boolean votes, boolean able, String mode, long match, long heardAgoNanos) {}
}
