package dev.dcore.kernel.cluster.stable;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides when a node begins a lineage: it holds no view that could ever change, or observes one
/// of which it sees no member alive; it is the first by id of the members it sees alive, these are
/// more than half of all it has ever heard of, and nothing has changed for a while. Then as a rule
/// exactly one node does, with all members in its second view. When two do, in a split or by
/// chance, one of the lineages takes in the members of the other.
final class Bootstrap {
  /// How long a node is up, and has seen no change, before it begins a lineage.
  private static final long QUIET_NANOS = Duration.ofSeconds(2).toNanos();

  /// How long a member of a view that is stuck waits for a node outside of it to begin. That node
  /// may never have known the members that were replaced, and then sees no reason to.
  private static final long PATIENCE_NANOS = Duration.ofSeconds(10).toNanos();

  private long quietSince = Long.MIN_VALUE;
  private @Nullable NodeId before;

  /// The weak view, or this node's place in it, changed.
  void onChange(long nowNanos) {
    quietSince = nowNanos;
  }

  /// @param stuck the view of which this process is a member, or null
  boolean isTime(Step step, NodeId self, @Nullable StableView stuck) {
    if (step.nowNanos() - quietSince < QUIET_NANOS) {
      return false;
    }
    StableView among = step.nowNanos() - quietSince < PATIENCE_NANOS ? null : stuck;
    NodeId known = before;
    if (known != null && mayBegin(step.members().member(known), among)) {
      return false;
    }
    int alive = 0;
    int all = 0;
    before = null;
    for (Member each : step.members().members()) {
      all += each.state() == MemberState.LEFT ? 0 : 1;
      if (isAlive(each)) {
        alive++;
        if (each.id().compareTo(self) < 0 && mayBegin(each, among)) {
          before = each.id();
        }
      }
    }
    return before == null && 2 * alive > all;
  }

  private static boolean mayBegin(@Nullable Member member, @Nullable StableView among) {
    return member != null
        && isAlive(member)
        && (among == null || among.contains(member.id(), Incarnation.boot(member.incarnation())));
  }

  private static boolean isAlive(@Nullable Member member) {
    return member != null && member.state() == MemberState.ALIVE;
  }
}
