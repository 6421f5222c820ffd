package dev.dcore.kernel.cluster.swim;

import dev.dcore.kernel.base.BuggifyPoint;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.topology.PeerPaths;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.Address;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/// Failure detection, the side of targets and relays: answers pings, passes on those of others, and
/// says so in time when they have no answer (Lifeguard section IV A: the nack).
final class PingResponder {
  /// A nack has to be back before the requester's time is over.
  private static final double NACK_SHARE = 0.6;

  /// Those that asked have forgotten after two periods; more than this many at once is not a
  /// cluster at work.
  private static final int RELAYED_MAX = 4_096;

  /// A ping that this node sends for another.
  ///
  /// @param requester where the answer goes
  /// @param sequence the requester's own
  /// @param target the low half of its id, as in pings
  private record Relayed(Address requester, long sequence, long target, long expiresNanos) {}

  private final SwimConfig config;
  private final Self self;
  private final View view;
  private final Pings pings;
  private final PeerPaths paths;

  /// The pings in flight for others, by this node's own sequence.
  private final Map<Long, Relayed> relayed = new LinkedHashMap<>();

  private final BuggifyPoint dropAnswer;

  PingResponder(
      SwimConfig config, Self self, View view, Pings pings, PeerPaths paths, Choices choices) {
    this.paths = paths;
    this.config = config;
    this.self = self;
    this.view = view;
    this.pings = pings;
    this.dropAnswer = choices.buggify("answer-not-sent", 0.02);
  }

  /// @return whether it was for this node
  boolean onPing(Step step, NodeId sender, Address from, SwimMessage.Ping ping) {
    int known = view.table().slot(sender);
    if (known != MemberTable.NONE) {
      paths.heard(step.nowNanos(), sender);
      view.order().schedule().hear(ping.epoch());
    }
    boolean own = ping.target() == Pings.shortened(self.id());
    if (own && !dropAnswer.fires()) {
      // A forged source shall not be sent much: rumors go where the member is known to be.
      boolean there = known != MemberTable.NONE && view.table().address(known).equals(from);
      step.datagram(from, pings.ack(ping.sequence(), there ? known : MemberTable.NONE));
    }
    return own;
  }

  /// Asks only members, at the addresses that this node knows: a request must not decide where it
  /// sends.
  void onIndirectPing(Step step, NodeId sender, Address from, SwimMessage.IndirectPing ping) {
    MemberTable table = view.table();
    int known = table.slot(ping.target());
    if (known == MemberTable.NONE || table.slot(sender) == MemberTable.NONE) {
      step.datagram(from, new SwimMessage.Nack(ping.sequence()));
      return;
    }
    long own = pings.nextSequence();
    long target = Pings.shortened(ping.target());
    long expires = step.nowNanos() + 2 * config.probe().periodNanos();
    Relayed pending = new Relayed(from, ping.sequence(), target, expires);
    if (!add(own, pending, step.nowNanos())) {
      return;
    }
    step.datagram(table.address(known), pings.ping(own, target, known));
    if (config.health().nacks()) {
      step.timerIn(
          new SwimTimer.RelayTimeout(own), (long) (NACK_SHARE * config.probe().indirectNanos()));
    }
  }

  /// Passes on the answer to a ping that this node sent for another.
  ///
  /// @return whether it was one
  boolean onAck(Step step, NodeId sender, SwimMessage.Ack ack) {
    Relayed pending = relayed.get(ack.sequence());
    if (pending == null) {
      return false;
    }
    if (ack.target() == 0 && pending.target() == Pings.shortened(sender)) {
      relayed.remove(ack.sequence());
      step.datagram(pending.requester(), Pings.relayed(pending.sequence(), pending.target()));
      if (config.health().nacks()) {
        step.cancel(new SwimTimer.RelayTimeout(ack.sequence()));
      }
    }
    return true;
  }

  /// The target has not answered in time; when it still does, that is passed on, too.
  void onRelayTimeout(Step step, long sequence) {
    Relayed pending = relayed.get(sequence);
    if (pending != null) {
      step.datagram(pending.requester(), new SwimMessage.Nack(pending.sequence()));
    }
  }

  void onStreamPing(Step step, SwimMessage.StreamPing ping) {
    if (ping.target().equals(self.id())) {
      step.stream(ping.replyTo(), new SwimMessage.StreamAck(ping.sequence(), self.id()));
    }
  }

  /// Remembers under which own sequence this node asks. Those that wait are not displaced: their
  /// timers are set, and are as many as they are.
  ///
  /// @return whether there was room
  private boolean add(long ownSequence, Relayed pending, long nowNanos) {
    Iterator<Relayed> oldest = relayed.values().iterator();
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
