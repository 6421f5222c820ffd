package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.base.BuggifyPoint;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.topology.PeerPaths;
import dev.dcore.kernel.internal.wire.Frame;

/// Builds SWIM's pings and acks, and assigns their sequence numbers. Each message carries two
/// hashes that let peers notice disagreements: the *digest* of SWIM's member list, and the *mark*
/// of the agreed member list. The rest of the datagram is filled with *rumors*, which are gossiped
/// membership updates (SWIM section 4.1).
///
/// Invariant: only known members receive rumors.
final class Pings {
  /// Maximum encoded size of a ping or an ack, excluding its rumors.
  private static final int FIELDS_BYTES_MAX = 96;

  private final SwimConfig config;
  private final View view;
  private final PeerPaths paths;

  /// A fault injection point: in simulations, it sometimes omits the rumors from a message.
  private final BuggifyPoint noRumors;

  private long nextSequence;

  Pings(SwimConfig config, View view, PeerPaths paths, Choices choices) {
    this.paths = paths;
    this.config = config;
    this.view = view;
    // Start at a random number, so that a delayed ack from before a restart is not mistaken for the
    // answer to a new ping.
    this.nextSequence = choices.choice("first-sequence").between(1, 1 << 16);
    this.noRumors = choices.buggify("no-rumors-on-ping", 0.2);
  }

  long nextSequence() {
    return nextSequence++;
  }

  /// Builds a ping.
  ///
  /// @param target the target's [#shortened] id
  /// @param slot the target's row in the member table, or [MemberTable#NONE] if the target is
  ///   unknown
  SwimMessage.Ping ping(long sequence, long target, int slot) {
    long epoch = config.probe().scheduled() ? view.order().schedule().epoch() : 0;
    return new SwimMessage.Ping(
        sequence,
        target,
        epoch,
        view.digest(),
        view.self().stableMark(),
        rumors(slot, FIELDS_BYTES_MAX));
  }

  /// Builds this node's ack of a ping. Its target field is 0, which marks it as direct rather than
  /// relayed.
  ///
  /// @param slot the receiver's row in the member table, or [MemberTable#NONE] if the receiver is
  ///   unknown
  SwimMessage.Ack ack(long sequence, int slot) {
    return ack(sequence, rumors(slot, FIELDS_BYTES_MAX));
  }

  SwimMessage.Ack ack(long sequence, Rumors rumors) {
    return new SwimMessage.Ack(
        sequence, 0, view.digest(), view.self().stableMark(), rumors, paths.coordinate());
  }

  /// Builds the ack that this node forwards after it has pinged `target` on another member's
  /// behalf. It carries no hashes, rumors or network coordinate.
  static SwimMessage.Ack relayed(long sequence, long target) {
    return new SwimMessage.Ack(sequence, target, 0, 0, Rumors.NONE, null);
  }

  /// Builds SWIM's ping-req, which asks another member, the relay, to ping the probe's target.
  ///
  /// @param relay the relay's row in the member table
  SwimMessage.IndirectPing indirect(Prober.Probe probe, int relay) {
    return new SwimMessage.IndirectPing(
        probe.sequence, probe.target, rumors(relay, FIELDS_BYTES_MAX));
  }

  /// Returns the low half of an id, which is enough to identify a ping's target.
  static long shortened(NodeId id) {
    return id.low();
  }

  private Rumors rumors(int receiver, int fieldBytes) {
    // Each rumor has a limited number of transmissions. Do not waste any on an unknown peer, whose
    // address may be spoofed.
    if (receiver == MemberTable.NONE || noRumors.fires()) {
      return Rumors.NONE;
    }
    // If the receiver is suspected, tell it so in the first rumor, so that it can refute the
    // suspicion (Lifeguard's buddy system).
    Accusation first = config.suspicion().buddy() ? view.table().accusation(receiver) : null;
    return view.rumors().take(Frame.DATAGRAM_BODY_BYTES_MAX - fieldBytes, view.size(), first);
  }
}
