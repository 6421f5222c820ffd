package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.cluster.StableMember;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.membership.Members;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A weak view controlled by the test. Nodes are numbered from 1 and start in their first boot.
final class WeakView implements Members {
  private final Map<NodeId, Member> known = new LinkedHashMap<>();

  /// Creates a view of `size` live members.
  WeakView(int size) {
    for (int number = 1; number <= size; number++) {
      set(number, MemberState.ALIVE, Incarnation.ofBoot(1));
    }
  }

  static NodeId id(int number) {
    return new NodeId(0, number);
  }

  Member set(int number, MemberState state, long incarnation) {
    Member member =
        new Member(
            id(number),
            "n" + number,
            new Address("host", number),
            state,
            Phase.UP,
            incarnation,
            Metadata.EMPTY,
            ProtocolRange.OURS,
            -1);
    known.put(member.id(), member);
    return member;
  }

  void forget(int number) {
    known.remove(id(number));
  }

  /// Returns a step at the given time that discards its effects.
  Step step(long nowNanos) {
    return new Step(nowNanos, this, _ -> {});
  }

  @Override
  public List<Member> members() {
    return new ArrayList<>(known.values());
  }

  @Override
  public @Nullable Member member(NodeId id) {
    return known.get(id);
  }

  /// Returns the second view of a lineage, which lists nodes 1 to `size` in their first boot.
  static StableView stable(int size) {
    List<StableMember> members = new ArrayList<>();
    for (int number = 1; number <= size; number++) {
      members.add(new StableMember(id(number), 1, 1));
    }
    return new StableView(1, 2, members);
  }

  /// Returns the state of node 1 after it has adopted [#stable].
  static HeldView heldView(int size) {
    return heldView(1, size);
  }

  /// Returns the state of a node that has started but holds no view.
  static HeldView started(int number) {
    HeldView heldView = new HeldView(ViewFactory.UNSHARED);
    heldView.start(new NodeIdentity(id(number), 1));
    return heldView;
  }

  /// Returns the state of the given node after it has adopted `stable(size)`. The node is only an
  /// observer if `number` exceeds `size`.
  static HeldView heldView(int number, int size) {
    HeldView heldView = started(number);
    heldView.adopt(stable(size), false);
    return heldView;
  }
}
