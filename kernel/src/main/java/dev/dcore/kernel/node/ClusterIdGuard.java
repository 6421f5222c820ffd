package dev.dcore.kernel.node;

import dev.dcore.kernel.cluster.ClusterMessages;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.seeding.MembersSnapshot;
import dev.dcore.kernel.cluster.swim.Swim;
import dev.dcore.kernel.cluster.swim.SwimMessage;
import dev.dcore.kernel.cluster.swim.SwimMessages;
import dev.dcore.kernel.identity.ClusterIds;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.SavedIdentity;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.Frame;
import dev.dcore.kernel.transport.MalformedFrame;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The cluster that this node belongs to: takes the frames of that one, and lets no two clusters
/// become one unless a user wants it.
///
/// ```text
///   none --lets another in, or is up alone--> a cluster of its own
///     |                                              |
///     +---------- is welcomed, having asked ---------+--> the cluster of the one that it asked
/// ```
///
/// A node goes over only while it begins, or because an operator told it to join. Those that it was
/// with hear of it from its next message, and come along.
final class ClusterIdGuard {
  /// Members that each node tells when it goes over to another cluster; these tell others.
  private static final int TOLD = 16;

  private final Swim swim;
  private final BiConsumer<Address, ClusterIds> send;
  private final Consumer<ClusterIds> keep;
  private ClusterIds ids = ClusterIds.NONE;

  /// Of [#ids], which are three objects away: each frame asks for it.
  private long current;

  private NodeId self = NodeId.NONE;

  /// @param send by datagram
  /// @param keep on disk
  ClusterIdGuard(Swim swim, BiConsumer<Address, ClusterIds> send, Consumer<ClusterIds> keep) {
    this.swim = swim;
    this.send = send;
    this.keep = keep;
  }

  /// The cluster's number in the frames of this node.
  long current() {
    return current;
  }

  /// Whether the node still looks for its cluster.
  boolean isNone() {
    return current == 0;
  }

  /// A directory of an older release knows members and no id: its cluster goes by that of the first
  /// member, which is the same for all of them as a rule, and soon after otherwise.
  void start(SavedIdentity kept, MembersSnapshot remembered) {
    self = kept.identity().id();
    ids = kept.cluster();
    current = ids.current();
    if (isNone() && !remembered.living().isEmpty()) {
      NodeId first = self;
      for (MembersSnapshot.Living each : remembered.living()) {
        first = each.id().compareTo(first) < 0 ? each.id() : first;
      }
      become(ClusterIds.foundedBy(first));
    }
  }

  /// The node is up, or lets another one in: if it belongs to no cluster, one begins.
  void begin() {
    if (isNone()) {
      become(ClusterIds.foundedBy(self));
    }
  }

  /// Whether the frame is for this node, which may go over to the sender's cluster by that.
  boolean takes(Frame frame) throws MalformedFrame {
    if (frame.type() == ClusterMessages.IDS_CODE || (frame.cluster() == current && current != 0)) {
      return true;
    }
    boolean ours = ids.knows(frame.cluster());
    if (frame.cluster() != ids.current()) {
      tell(frame.sender());
    }
    return ours || (SwimMessages.crossesClusters(frame.type()) && invites(frame));
  }

  private boolean invites(Frame frame) throws MalformedFrame {
    return switch (SwimMessages.TABLE.decode(frame.type(), frame.body())) {
      case SwimMessage.Join join -> {
        if (join.comesOver()) {
          begin();
        }
        yield join.comesOver();
      }
      case SwimMessage.Welcome _ -> {
        boolean follows = swim.followsWelcome() && frame.cluster() != 0;
        if (follows) {
          become(ids.follow(frame.cluster()));
        }
        yield follows;
      }
      case SwimMessage.JoinRefused _ -> true;
      default -> false;
    };
  }

  /// Another node says what its cluster goes by.
  void onHeard(NodeId sender, ClusterIds told) {
    ClusterIds merged = ids.heard(told);
    if (!merged.equals(ids)) {
      become(merged);
    }
    if (ids.knows(told.current()) && told.current() != ids.current()) {
      tell(sender);
    }
  }

  /// Only where this node knows a member to be.
  private void tell(NodeId sender) {
    Member member = isNone() ? null : swim.member(sender);
    if (member != null) {
      send.accept(member.address(), ids);
    }
  }

  private void become(ClusterIds next) {
    boolean moved = next.current() != current;
    ids = next;
    current = next.current();
    keep.accept(next);
    if (moved) {
      swim.pickPeers(TOLD).forEach(peer -> send.accept(peer, next));
    }
  }
}
