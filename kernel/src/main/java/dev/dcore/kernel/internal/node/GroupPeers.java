package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.Flag;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.transport.Address;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Maps the nodes of a Raft group to their addresses and back, as the membership protocol reports
/// them. Several nodes may have used one address in turn.
final class GroupPeers {
  private final Swim swim;

  /// Members that take part in the cluster, by their addresses.
  private final Map<Address, NodeId> byAddress = new LinkedHashMap<>();

  private final Map<NodeId, Address> byId = new LinkedHashMap<>();

  /// The number of times that [#substituteFor] has returned a member. It drives the round-robin
  /// choice, in which each member is returned twice in a row.
  private int substitutions;

  GroupPeers(Swim swim) {
    this.swim = swim;
  }

  void updateAddress(Member member) {
    NodeId id = member.id();
    boolean participates = member.state().participates();
    Address previousAddress = participates ? byId.put(id, member.address()) : byId.remove(id);
    if (previousAddress != null
        && !(participates && previousAddress.equals(member.address()))
        && byAddress.remove(previousAddress, id)) {
      // Stale gossip about an earlier process may have displaced the one that runs there.
      byId.forEach(
          (other, address) -> {
            if (address.equals(previousAddress)) {
              byAddress.put(address, other);
            }
          });
    }
    // If two members have the same address, prefer the one that is alive. The suspected one is an
    // earlier process at that address.
    if (member.state() == MemberState.ALIVE) {
      byAddress.put(member.address(), id);
    } else if (participates) {
      byAddress.putIfAbsent(member.address(), id);
    }
  }

  /// Returns a node's last known address; null if another node now has that address, and would
  /// receive the messages.
  @Nullable Address addressOf(NodeId id) {
    Member member = swim.member(id);
    if (member == null) {
      return null;
    }
    NodeId occupant = byAddress.get(member.address());
    return occupant == null || occupant.equals(id) ? member.address() : null;
  }

  /// Picks a member to contact in place of a node that has left or died, in round-robin order. This
  /// is how a node finds the current voters after all the voters that it knew have been replaced.
  /// Returns [NodeId#NONE] if `gone` is still a member, or if there is no other member.
  NodeId substituteFor(NodeId gone) {
    if (byId.containsKey(gone)) {
      return NodeId.NONE;
    }
    List<NodeId> others =
        byId.keySet().stream()
            .filter(id -> !swim.isSelf(id) && !Flag.WITHOUT_REPLICA.marks(tagsOf(id)))
            .toList();
    return others.isEmpty()
        ? NodeId.NONE
        : others.get(Math.floorMod(substitutions++ / 2, others.size()));
  }

  /// Whether the substitute that was just picked is to be called, rather than the node that is
  /// gone. They alternate, because that node may be back.
  boolean isSubstitutesTurn() {
    return substitutions % 2 == 1;
  }

  /// Returns the address of a member that takes part in the cluster, or null.
  @Nullable Address liveAddressOf(NodeId id) {
    return byId.get(id);
  }

  /// Returns the member that takes part in the cluster at this address, or null.
  @Nullable NodeId at(Address address) {
    return byAddress.get(address);
  }

  Metadata tagsOf(NodeId node) {
    Member member = swim.member(node);
    return member == null ? Metadata.EMPTY : member.metadata();
  }
}
