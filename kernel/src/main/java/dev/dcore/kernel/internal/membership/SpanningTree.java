package dev.dcore.kernel.internal.membership;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Mix;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/// A tree of depth two over the live members. News reaches everyone if each member forwards it to
/// its neighbours.
///
/// The members with the lowest ids are *hubs*, and the lowest is the *root*, the parent of the
/// other hubs. Every other member picks a hub by rendezvous hashing, so a join moves few members.
///
/// If a hub turns out not to forward, the root adopts its children. Only that hub's neighbours need
/// to know.
public final class SpanningTree {
  /// With 1,000 members, the root has about as many hubs as each hub has children.
  private static final int MEMBERS_PER_HUB = 32;

  private SpanningTree() {}

  /// Returns this node's parent and children.
  ///
  /// @param members the member list, which starts with this node; it may be empty after a stop
  /// @param forwards tests whether another member forwards, as far as this node knows
  public static List<NodeId> neighbours(List<Member> members, Predicate<NodeId> forwards) {
    if (members.isEmpty()) {
      return List.of();
    }
    NodeId self = members.getFirst().id();
    List<Member> live = members.stream().skip(1).filter(it -> it.state().participates()).toList();
    SortedSet<NodeId> candidates = new TreeSet<>(List.of(self));
    live.forEach(it -> candidates.add(it.id()));
    Predicate<NodeId> mayBeParent = id -> id.equals(self) || forwards.test(id);
    NodeId root = candidates.stream().filter(mayBeParent).findFirst().orElseThrow();
    List<NodeId> hubs = candidates.stream().limit(1 + live.size() / MEMBERS_PER_HUB).toList();

    List<NodeId> concerned = new ArrayList<>(List.of(self));
    if (self.equals(root) || hubs.contains(self)) {
      live.forEach(it -> concerned.add(it.id()));
    }
    List<NodeId> neighbours = new ArrayList<>();
    for (NodeId id : concerned) {
      NodeId hub = hubs.contains(id) ? root : hubOf(id, hubs);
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
