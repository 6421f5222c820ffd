package dev.dcore.kernel.cluster.tree;

import dev.dcore.kernel.base.Mix;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// A tree of depth two over the live members. News reaches everyone if each member forwards it to
/// its neighbours.
///
/// The members with the lowest ids are *hubs*, and the lowest is the *root*, the parent of the
/// other hubs. Every other member picks a hub by rendezvous hashing, so a join moves few members.
///
/// A member that does not forward, because it is unreachable or runs an older release, is a leaf:
/// the root adopts its children. Only its neighbours need to know that.
public final class SpanningTree {
  /// With 1,000 members, the root has about as many hubs as each hub has children.
  private static final int MEMBERS_PER_HUB = 32;

  private SpanningTree() {}

  /// Returns this node's parent and children.
  ///
  /// @param members the member list, which starts with this node
  /// @param forwards tests whether another member forwards, as far as this node knows
  public static List<NodeId> neighbours(List<Member> members, Predicate<NodeId> forwards) {
    NodeId self = members.getFirst().id();
    List<NodeId> ids =
        members.stream()
            .filter(each -> each.state().participates() || each.id().equals(self))
            .map(Member::id)
            .sorted()
            .toList();
    Predicate<NodeId> mayBeParent = id -> id.equals(self) || forwards.test(id);
    NodeId root = ids.stream().filter(mayBeParent).findFirst().orElseThrow();
    List<NodeId> hubs = ids.subList(0, Math.ceilDiv(ids.size(), MEMBERS_PER_HUB));
    boolean hasChildren = self.equals(root) || hubs.contains(self);
    List<NodeId> neighbours = new ArrayList<>();
    for (NodeId id : hasChildren ? ids : List.of(self)) {
      NodeId hub = id.compareTo(hubs.getLast()) <= 0 ? root : hubOf(id, hubs);
      NodeId parent = mayBeParent.test(hub) ? hub : root;
      if (id.equals(self) != parent.equals(self)) {
        neighbours.add(id.equals(self) ? parent : id);
      }
    }
    return neighbours;
  }

  private static NodeId hubOf(NodeId member, List<NodeId> hubs) {
    long hash = Mix.combine(member.high(), member.low());
    return Collections.max(hubs, Comparator.comparingLong(hub -> Mix.combine(hash, hub.low())));
  }
}
