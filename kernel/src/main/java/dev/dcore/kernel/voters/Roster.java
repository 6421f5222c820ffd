package dev.dcore.kernel.voters;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.topology.Zone;
import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.consensus.RaftStatus.Follower;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the leader knows about the replicas at one moment, from Raft and from membership.
///
/// @param members looks up a member, and returns null if it is not known
/// @param stopping tests whether a member has begun its graceful stop
/// @param leaving tests whether a member has been allowed to leave, and may be gone at any moment
/// @param silenceNanos a replica counts as absent if the leader has not heard from it for this long
public record Roster(
    RaftStatus raft,
    Function<NodeId, @Nullable Member> members,
    Predicate<NodeId> stopping,
    Predicate<NodeId> leaving,
    Predicate<NodeId> writtenOff,
    long silenceNanos) {
  /// A learner counts as caught up if it lags by fewer entries than this.
  private static final long LAG_MAX = 1_000;

  List<NodeId> voters() {
    return raft.configuration().voters();
  }

  boolean isPresent(NodeId id) {
    return is(id, Member::alive)
        && !leaving.test(id)
        && raft.followers().stream()
            .noneMatch(each -> each.id().equals(id) && each.heardAgoNanos() >= silenceNanos);
  }

  boolean hasLeft(NodeId id) {
    return is(id, member -> member.state() == MemberState.LEFT);
  }

  boolean isTemporary(NodeId id) {
    return is(id, Member::temporary);
  }

  boolean isGone(NodeId id) {
    return members.apply(id) == null || writtenOff.test(id);
  }

  private boolean is(NodeId id, Predicate<Member> condition) {
    Member member = members.apply(id);
    return member != null && condition.test(member);
  }

  /// Returns the learners that could vote now.
  List<NodeId> ready() {
    return eligible().filter(this::isCaughtUp).map(Follower::id).filter(this::isPresent).toList();
  }

  /// Whether a leaving voter should wait for a learner that cannot succeed it yet. It should if the
  /// majority depends on it. So should the leader, because an election restarts the catch-up.
  public boolean shouldAwaitSuccessor(NodeId voter) {
    boolean needed = !raft.configuration().decides(id -> !id.equals(voter) && isPresent(id));
    return eligible()
        .anyMatch(each -> needed || (voter.equals(raft.leader()) && !isCaughtUp(each)));
  }

  private Stream<Follower> eligible() {
    return raft.followers().stream()
        .filter(each -> !each.votes() && each.able() && !isTemporary(each.id()))
        .filter(
            each -> !stopping.test(each.id()) && is(each.id(), it -> it.state().participates()));
  }

  private boolean isCaughtUp(Follower learner) {
    return learner.match() > 0 && raft.commit() - learner.match() < LAG_MAX;
  }

  /// Whether a change to these voters can complete, and keeps the quorum policy satisfiable.
  boolean allows(List<NodeId> next) {
    return next.size() <= Configuration.VOTERS_MAX
        && new Configuration(voters(), next).decides(this::isPresent)
        && (meetsPolicy(next.stream()) || !meetsPolicy(voters().stream()));
  }

  /// Whether those of these voters that are present meet the quorum policy.
  boolean canWrite(List<NodeId> voters) {
    return meetsPolicy(voters.stream().filter(this::isPresent));
  }

  private boolean meetsPolicy(Stream<NodeId> voters) {
    return raft.configuration().policy().unmet(voters.map(this::tagsOf).toList()).isEmpty();
  }

  private Metadata tagsOf(NodeId id) {
    Member member = members.apply(id);
    return member == null ? Metadata.EMPTY : member.metadata();
  }

  long countInZoneOf(NodeId id, List<NodeId> voters) {
    return voters.stream().filter(voter -> zoneOf(voter).equals(zoneOf(id))).count();
  }

  private String zoneOf(NodeId id) {
    Member member = members.apply(id);
    return member == null || !member.alive() ? Zone.NONE : Zone.of(member);
  }
}
