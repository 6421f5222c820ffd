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

/// Tracks the id of this node's cluster, and drops the frames of other clusters.
///
/// A new node has no cluster id. It *founds* a cluster, by creating an id, when it starts alone or
/// admits another node. When its own join request is accepted, it adopts the id of the accepting
/// node, even if it had already founded a cluster.
///
/// Invariant: two clusters never merge by accident. A node moves to another cluster only while it
/// bootstraps, or when an operator tells it to join. It then announces the new id to its former
/// peers, which move too.
final class ClusterIdGuard {
  /// The number of peers to which a node announces a new cluster id. They spread it further.
  private static final int ANNOUNCE_FANOUT = 16;

  private final Swim swim;
  private final BiConsumer<Address, ClusterIds> send;
  private final Consumer<ClusterIds> save;
  private ClusterIds ids = ClusterIds.NONE;

  /// A copy of the current id in [#ids], because every frame reads it.
  private long current;

  private NodeId self = NodeId.NONE;

  /// @param send sends the ids in a datagram
  /// @param save writes the ids to the disk
  ClusterIdGuard(Swim swim, BiConsumer<Address, ClusterIds> send, Consumer<ClusterIds> save) {
    this.swim = swim;
    this.send = send;
    this.save = save;
  }

  /// Returns the cluster id to put in outgoing frames, or 0 if this node has no cluster yet.
  long current() {
    return current;
  }

  /// Returns whether the node belongs to no cluster yet.
  boolean hasNoCluster() {
    return current == 0;
  }

  /// Restores the saved cluster id. A data directory written by an older release lists members but
  /// has no cluster id, so one is derived from the lowest member id. Members usually derive the
  /// same id, and otherwise converge on one soon.
  void start(SavedIdentity saved, MembersSnapshot remembered) {
    self = saved.identity().id();
    ids = saved.cluster();
    current = ids.current();
    if (hasNoCluster() && !remembered.living().isEmpty()) {
      NodeId lowestId = self;
      for (MembersSnapshot.Living each : remembered.living()) {
        lowestId = each.id().compareTo(lowestId) < 0 ? each.id() : lowestId;
      }
      adopt(ClusterIds.foundedBy(lowestId));
    }
  }

  /// Founds a cluster if the node has none. Called when the node is up, or admits a joiner.
  void createClusterIfNone() {
    if (hasNoCluster()) {
      adopt(ClusterIds.foundedBy(self));
    }
  }

  /// Returns whether the frame should be processed. As a side effect, a `Welcome` (the reply that
  /// accepts a join request) may move this node to the sender's cluster.
  boolean accepts(Frame frame) throws MalformedFrame {
    if (frame.type() == ClusterMessages.IDS_CODE || (frame.cluster() == current && current != 0)) {
      return true;
    }
    boolean ours = ids.knows(frame.cluster());
    if (frame.cluster() != ids.current()) {
      announceTo(frame.sender());
    }
    return ours || (SwimMessages.crossesClusters(frame.type()) && acceptsJoin(frame));
  }

  private boolean acceptsJoin(Frame frame) throws MalformedFrame {
    return switch (SwimMessages.TABLE.decode(frame.type(), frame.body())) {
      case SwimMessage.Join join -> {
        // Accept a joiner from outside this cluster only if it is willing to switch to this
        // cluster.
        if (join.comesOver()) {
          createClusterIfNone();
        }
        yield join.comesOver();
      }
      case SwimMessage.Welcome _ -> {
        boolean switchesCluster = swim.followsWelcome() && frame.cluster() != 0;
        if (switchesCluster) {
          adopt(ids.follow(frame.cluster()));
        }
        yield switchesCluster;
      }
      case SwimMessage.JoinRefused _ -> true;
      default -> false;
    };
  }

  /// Merges the cluster ids that a peer has announced.
  void onIdsReceived(NodeId sender, ClusterIds received) {
    ClusterIds merged = ids.heard(received);
    if (!merged.equals(ids)) {
      adopt(merged);
    }
    if (ids.knows(received.current()) && received.current() != ids.current()) {
      announceTo(sender);
    }
  }

  /// Sends this node's cluster ids to the sender of a frame, if it is a known member. They go to
  /// the member's advertised address, because a datagram's source can be forged.
  private void announceTo(NodeId sender) {
    Member member = hasNoCluster() ? null : swim.member(sender);
    if (member != null) {
      send.accept(member.address(), ids);
    }
  }

  private void adopt(ClusterIds next) {
    boolean moved = next.current() != current;
    ids = next;
    current = next.current();
    save.accept(next);
    if (moved) {
      swim.pickPeers(ANNOUNCE_FANOUT).forEach(peer -> send.accept(peer, next));
    }
  }
}
