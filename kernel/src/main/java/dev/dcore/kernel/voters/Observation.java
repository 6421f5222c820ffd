package dev.dcore.kernel.voters;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.identity.NodeId;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a replica sees of the others at one moment, from Raft and from membership.
///
/// @param members looks up a member, and returns null if it is not known
/// @param stopping tests whether a member has begun its graceful stop
/// @param leaving tests whether a member has been allowed to leave, and may be gone at any moment
/// @param silenceNanos a replica counts as absent if the leader has not heard from it for this long
public record Observation(
    long nowNanos,
    RaftStatus raft,
    Function<NodeId, @Nullable Member> members,
    Function<NodeId, MemberKind> kinds,
    Predicate<NodeId> stopping,
    Predicate<NodeId> leaving,
    Predicate<NodeId> writtenOff,
    long silenceNanos) {
  boolean is(NodeId id, Predicate<Member> condition) {
    Member member = members.apply(id);
    return member != null && condition.test(member);
  }

  /// Whether the member runs, and has not begun to stop.
  public boolean stays(NodeId id) {
    return is(id, it -> it.state().participates()) && !stopping.test(id) && !leaving.test(id);
  }

  boolean isSilent(RaftStatus.Follower follower) {
    return follower.heardAgoNanos() >= silenceNanos;
  }

  public String nameOf(NodeId id) {
    Member member = members.apply(id);
    return member == null ? id.toString() : member.name();
  }
}
