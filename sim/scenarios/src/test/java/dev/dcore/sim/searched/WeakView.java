package dev.dcore.sim.searched;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.membership.Members;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// One node's scripted view of the members. Nodes are numbered from 1 in id order. Initially all
/// are alive, and the other nodes are on their first boot.
final class WeakView implements Members {
  private final NodeId self;
  private final List<Member> all = new ArrayList<>();
  private final TreeSet<NodeId> unknown = new TreeSet<>();

  WeakView(NodeIdentity self, List<Member> members) {
    this.self = self.id();
    for (Member each : members) {
      all.add(copy(each, MemberState.ALIVE, each.id().equals(self.id()) ? self.boot() : 1));
    }
    all.sort(Comparator.comparing(Member::id));
  }

  private static Member copy(Member of, MemberState state, long boot) {
    return new Member(
        of.id(),
        of.name(),
        of.address(),
        state,
        of.phase(),
        Incarnation.ofBoot(boot),
        of.metadata(),
        of.protocol(),
        of.rttNanos());
  }

  /// Returns this node's zero-based index.
  int index() {
    return all.indexOf(member(self));
  }

  NodeId id(int node) {
    return all.get(node - 1).id();
  }

  NodeId at(Address address) {
    return all.stream().filter(each -> each.address().equals(address)).findAny().orElseThrow().id();
  }

  Member set(int node, MemberState state) {
    Member before = all.get(node - 1);
    unknown.remove(before.id());
    all.set(node - 1, copy(before, state, Incarnation.boot(before.incarnation())));
    return all.get(node - 1);
  }

  void forget(int node) {
    unknown.add(id(node));
  }

  @Override
  public List<Member> members() {
    return all.stream()
        .filter(each -> !unknown.contains(each.id()))
        .sorted(Comparator.comparing(each -> !each.id().equals(self)))
        .toList();
  }

  @Override
  public Member member(NodeId id) {
    for (Member each : all) {
      if (each.id().equals(id) && !unknown.contains(id)) {
        return each;
      }
    }
    return null;
  }
}
