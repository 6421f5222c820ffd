package dev.dcore.kernel.secrets;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Host;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Tells what members of earlier releases cannot do. Their protocol version does not distinguish
/// releases up to 0.5, so those are recognized by their latest reply.
final class OlderMembers {
  /// How long such a member prevents a fold after it has left. It may only be restarting.
  private static final long RESTART_NANOS = Duration.ofMinutes(10).toNanos();

  private final Host host;
  private final Set<NodeId> upTo02 = new TreeSet<>();
  private final Set<NodeId> upTo03 = new TreeSet<>();

  /// Until when each older member that has left prevents a fold.
  private final Map<NodeId, Long> awaitedUntilNanos = new TreeMap<>();

  OlderMembers(Host host) {
    this.host = host;
  }

  void onReply(NodeId from, SyncMessage reply) {
    var _ = reply.compacts() ? upTo02.remove(from) : upTo02.add(from);
    var _ = reply.after03() ? upTo03.remove(from) : upTo03.add(from);
  }

  void onMember(MemberEvent event) {
    NodeId id = event.member().id();
    if (event.member().protocol().hasVersion2() || event.kind() == MemberEvent.Kind.REAPED) {
      upTo02.remove(id);
      upTo03.remove(id);
      awaitedUntilNanos.remove(id);
    } else if (event.kind() == MemberEvent.Kind.LEFT) {
      awaitedUntilNanos.put(id, host.nowNanos() + RESTART_NANOS);
    }
  }

  boolean compacts(NodeId id) {
    return !upTo02.contains(id);
  }

  boolean isAfter03(NodeId id) {
    return !upTo03.contains(id);
  }

  /// Returns whether the member ignores the filter of former holders, and may still serve clients.
  /// One that is considered dead counts, because it may only be cut off.
  boolean needsMarks(Member member) {
    return !member.protocol().hasVersion2()
        && (member.state() != MemberState.LEFT
            || host.nowNanos() < awaitedUntilNanos.getOrDefault(member.id(), Long.MIN_VALUE));
  }
}
