package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.base.BuggifyPoint;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.topology.PeerPaths;
import dev.dcore.kernel.transport.Address;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Responds to other members' failure detection probes (SWIM section 3.1). It acks pings. As a
/// *relay*, it also pings a target on behalf of another member (SWIM's ping-req), and sends a nack
/// if that target does not answer in time (Lifeguard section IV-A).
///
/// Invariant: it acks only pings that are addressed to this node, and relays only between known
/// members.
final class PingResponder {
  /// The nack is sent after this fraction of the indirect timeout, so that it arrives before the
  /// requester's deadline.
  private static final double NACK_TIMEOUT_FRACTION = 0.6;

  /// Maximum number of relayed pings in flight, far above normal load. Each expires after two
  /// periods.
  private static final int RELAYED_MAX = 4_096;

  /// The minimum number of protocol periods between two calls of [#echo] that return gossip. The
  /// limit is needed because pings from an unexpected address can be frequent. They may be spoofed,
  /// or come from a member that advertises a host name instead of its IP address.
  private static final int ECHO_PERIODS = 10;

  /// A ping that this node sent as a relay.
  ///
  /// @param requester the address to forward the ack to
  /// @param sequence the requester's sequence number
  /// @param target the target's [Pings#shortened] id
  private record RelayedPing(Address requester, long sequence, long target, long expiresNanos) {}

  private final SwimConfig config;
  private final Self self;
  private final View view;
  private final Pings pings;
  private final PeerPaths paths;

  /// The relayed pings in flight, by this node's sequence number, oldest first.
  private final Map<Long, RelayedPing> relayed = new LinkedHashMap<>();

  private final BuggifyPoint dropAnswer;
  private long nextEchoNanos = Long.MIN_VALUE;

  PingResponder(
      SwimConfig config, Self self, View view, Pings pings, PeerPaths paths, Choices choices) {
    this.paths = paths;
    this.config = config;
    this.self = self;
    this.view = view;
    this.pings = pings;
    this.dropAnswer = choices.buggify("answer-not-sent", 0.02);
  }

  /// Acks a ping, and returns whether it was addressed to this node.
  boolean onPing(Step step, NodeId sender, Address from, SwimMessage.Ping ping) {
    int memberSlot = view.table().slot(sender);
    if (memberSlot != MemberTable.NONE) {
      paths.heard(step.nowNanos(), sender);
      view.order().schedule().witness(ping.epoch());
    }
    boolean isForThisNode = ping.target() == Pings.shortened(self.id());
    if (isForThisNode && !dropAnswer.fires()) {
      // Piggyback gossip only if the ping came from the member's known address. A spoofed ping then
      // gets only a small reply.
      boolean unexpectedAddress =
          memberSlot != MemberTable.NONE && !view.table().address(memberSlot).equals(from);
      step.datagram(
          from,
          unexpectedAddress
              ? pings.ack(ping.sequence(), echo(step, memberSlot))
              : pings.ack(ping.sequence(), memberSlot));
    }
    return isForThisNode;
  }

  /// Returns the gossip for a member that pings from an unexpected address. It consists of the
  /// Alive message ([Claim]) that this node has stored for that member.
  ///
  /// The stored address may be wrong because another process once ran on a copy of the member's
  /// data directory. Echoing the message lets the real member notice and refute it. Nothing else
  /// would reveal the error: indirect probes still succeed, and the hashes of the two member lists
  /// can still match.
  private Rumors echo(Step step, int slot) {
    if (step.nowNanos() < nextEchoNanos) {
      return Rumors.NONE;
    }
    nextEchoNanos = step.nowNanos() + ECHO_PERIODS * config.probe().periodNanos();
    return new Rumors(List.of(view.table().claim(slot)), List.of(), List.of());
  }

  /// Pings a target on behalf of `sender`. The target's address comes from the local member table,
  /// so that a request cannot direct traffic to an arbitrary host.
  void onIndirectPing(Step step, NodeId sender, Address from, SwimMessage.IndirectPing ping) {
    MemberTable table = view.table();
    int memberSlot = table.slot(ping.target());
    if (memberSlot == MemberTable.NONE || table.slot(sender) == MemberTable.NONE) {
      step.datagram(from, new SwimMessage.Nack(ping.sequence()));
      return;
    }
    long ownSequence = pings.nextSequence();
    long target = Pings.shortened(ping.target());
    long expires = step.nowNanos() + 2 * config.probe().periodNanos();
    RelayedPing pending = new RelayedPing(from, ping.sequence(), target, expires);
    if (!add(ownSequence, pending, step.nowNanos())) {
      return;
    }
    step.datagram(table.address(memberSlot), pings.ping(ownSequence, target, memberSlot));
    if (config.nacks()) {
      step.timerIn(
          new SwimTimer.RelayTimeout(ownSequence),
          (long) (NACK_TIMEOUT_FRACTION * config.probe().indirectNanos()));
    }
  }

  /// Forwards the ack of a relayed ping.
  ///
  /// @return whether the sequence number belongs to a relayed ping
  boolean onAck(Step step, NodeId sender, SwimMessage.Ack ack) {
    RelayedPing pending = relayed.get(ack.sequence());
    if (pending == null) {
      return false;
    }
    // An ack's `target` is 0 if it comes straight from the pinged member, not through a relay.
    if (ack.target() == 0 && pending.target() == Pings.shortened(sender)) {
      relayed.remove(ack.sequence());
      step.datagram(pending.requester(), Pings.relayed(pending.sequence(), pending.target()));
      if (config.nacks()) {
        step.cancel(new SwimTimer.RelayTimeout(ack.sequence()));
      }
    }
    return true;
  }

  /// Sends the nack. A later ack is still forwarded.
  void onRelayTimeout(Step step, long sequence) {
    RelayedPing pending = relayed.get(sequence);
    if (pending != null) {
      step.datagram(pending.requester(), new SwimMessage.Nack(pending.sequence()));
    }
  }

  void onStreamPing(Step step, SwimMessage.StreamPing ping) {
    if (ping.target().equals(self.id())) {
      step.stream(ping.replyTo(), new SwimMessage.StreamAck(ping.sequence(), self.id()));
    }
  }

  /// Records a relayed ping, after removing expired ones. At the limit, the new ping is dropped
  /// instead of an older one being evicted. This also bounds the number of pending timers.
  ///
  /// @return false if the ping was dropped
  private boolean add(long ownSequence, RelayedPing pending, long nowNanos) {
    Iterator<RelayedPing> oldest = relayed.values().iterator();
    while (oldest.hasNext()) {
      if (oldest.next().expiresNanos > nowNanos) {
        break;
      }
      oldest.remove();
    }
    boolean room = relayed.size() < RELAYED_MAX;
    if (room) {
      relayed.put(ownSequence, pending);
    }
    return room;
  }
}
