package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides when this node should start a new *lineage*, which is a sequence of agreed member lists
/// (views, see [StableView]). The node that starts a lineage is its *founder*, and is the only
/// member of the first view. [Stable] consults this class only while the node has no usable view
/// (see [QuorumLoss]). The node becomes a founder if
///
/// - it has the lowest id among the members that it considers alive,
/// - those live members are a majority of all known members that have not left, and
/// - membership has not changed for [#QUIET_NANOS].
///
/// Usually exactly one node qualifies, and its second view admits all other nodes. Safety does not
/// depend on that: if two nodes each start a lineage, one lineage absorbs the other (see
/// [HeldView]).
final class Bootstrap {
  /// How long membership must be unchanged before a node founds a lineage.
  private static final long QUIET_NANOS = Duration.ofSeconds(2).toNanos();

  /// How long the members of a *stuck* view, which has permanently lost its majority, defer to a
  /// node outside the view that has a lower id. After this time, only members of the view count as
  /// candidates for founder.
  ///
  /// The outside node may not know that the view's members are gone. In that case it would never
  /// start a new lineage, and without this limit the others would wait forever.
  private static final long DEFER_NANOS = Duration.ofSeconds(10).toNanos();

  /// When the member list or this node's lifecycle phase last changed.
  private long quietSince = Long.MIN_VALUE;

  /// A possible founder whose id is lower than this node's, or null if none is known. It is cached
  /// to avoid scanning all members.
  private @Nullable NodeId lowerCandidate;

  /// Called when SWIM's member list or this node's phase changes.
  void onChange(long nowNanos) {
    quietSince = nowNanos;
  }

  /// Returns whether this node should start a lineage now.
  ///
  /// @param stuck the view that this process belongs to, if that view is stuck; otherwise null
  boolean shouldFound(Step step, NodeId self, @Nullable StableView stuck) {
    if (step.nowNanos() - quietSince < QUIET_NANOS) {
      return false;
    }
    StableView requiredView = step.nowNanos() - quietSince < DEFER_NANOS ? null : stuck;
    NodeId cached = lowerCandidate;
    if (cached != null && isCandidate(step.members().member(cached), requiredView)) {
      return false;
    }
    int alive = 0;
    int total = 0;
    lowerCandidate = null;
    for (Member each : step.members().members()) {
      total += each.state() == MemberState.LEFT ? 0 : 1;
      if (isAlive(each)) {
        alive++;
        if (each.id().compareTo(self) < 0 && isCandidate(each, requiredView)) {
          lowerCandidate = each.id();
        }
      }
    }
    return lowerCandidate == null && 2 * alive > total;
  }

  /// Returns whether the member may be the founder: it is alive, and listed in `requiredView` if
  /// that is given.
  private static boolean isCandidate(@Nullable Member member, @Nullable StableView requiredView) {
    return member != null
        && isAlive(member)
        && (requiredView == null
            || requiredView.contains(member.id(), Incarnation.boot(member.incarnation())));
  }

  private static boolean isAlive(@Nullable Member member) {
    return member != null && member.state() == MemberState.ALIVE;
  }
}
