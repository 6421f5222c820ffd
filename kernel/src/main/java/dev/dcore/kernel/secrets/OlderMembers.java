package dev.dcore.kernel.secrets;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Host;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Remembers which members run release 0.5 or earlier, according to their latest [SyncMessage].
final class OlderMembers {
  /// How long such a member prevents a fold after it has left. It may only be restarting.
  private static final long RESTART_NANOS = Duration.ofMinutes(10).toNanos();

  /// @param awaitedUntilNanos until when the member prevents a fold
  private record Older(boolean compacts, boolean after03, long awaitedUntilNanos) {}

  private final Host host;
  private final Map<NodeId, Older> older = new TreeMap<>();

  /// The members whose latest reply said that they await an older one. In a large cluster, only its
  /// neighbours may know the release of a member that is down.
  private final Set<NodeId> awaiting = new TreeSet<>();

  OlderMembers(Host host) {
    this.host = host;
  }

  void onMessage(NodeId from, SyncMessage message) {
    var _ =
        message.after05()
            ? older.remove(from)
            : older.put(from, new Older(message.compacts(), message.after03(), Long.MAX_VALUE));
  }

  void onComparisonReply(NodeId from, SyncMessage reply) {
    var _ = reply.awaitsOlder() ? awaiting.add(from) : awaiting.remove(from);
  }

  void onMember(MemberEvent event) {
    NodeId id = event.member().id();
    if (!event.member().state().participates()) {
      awaiting.remove(id);
    }
    switch (event.kind()) {
      case REAPED, REPLACED -> older.remove(id);
      case LEFT ->
          older.computeIfPresent(
              id, (_, it) -> new Older(it.compacts, it.after03, host.nowNanos() + RESTART_NANOS));
      case JOINED, REVIVED, RESTARTED, SUSPECTED, REFUTED, UPDATED, DIED -> {}
    }
  }

  boolean contains(NodeId id) {
    return older.containsKey(id);
  }

  boolean compacts(NodeId id) {
    Older known = older.get(id);
    return known == null || known.compacts;
  }

  boolean isAfter03(NodeId id) {
    Older known = older.get(id);
    return known == null || known.after03;
  }

  /// Returns whether some member still needs the marks. Call it after a comparison with all.
  boolean preventFold() {
    return !awaiting.isEmpty() || needingMarks().findAny().isPresent();
  }

  /// A member that is considered dead counts, because it may only be cut off.
  boolean isAnyAwaited() {
    return needingMarks().anyMatch(member -> !member.state().participates());
  }

  private Stream<Member> needingMarks() {
    return older.entrySet().stream()
        .filter(each -> host.nowNanos() < each.getValue().awaitedUntilNanos)
        .flatMap(each -> Stream.ofNullable(host.member(each.getKey())));
  }
}
