package dev.dcore.kernel.internal.membership.events;

import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.transport.Address;

/// The inputs to [Events], the protocol that broadcasts user events to all members.
public sealed interface EventsInput {
  /// Starts the protocol. This input must be given exactly once.
  record Start(NodeIdentity identity) implements EventsInput {}

  /// Broadcasts an event. Results in exactly one [EventsEffect.Sent] with this ticket.
  ///
  /// @param ticket the caller's correlation id
  /// @param coalesced whether the event supersedes older coalesced events of the same name
  record Send(long ticket, String name, byte[] payload, boolean coalesced) implements EventsInput {}

  /// A message has arrived.
  ///
  /// @param from the address to reply to. If the message arrived on a stream or is an
  ///   [EventMessage.Recent], this is the sender's advertised address. Otherwise it is the
  ///   datagram's source address
  record Received(Address from, EventMessage message) implements EventsInput {}

  /// It is time for the next round of the protocol: the timer set by [EventsEffect.SetRound] has
  /// fired.
  record RoundDue() implements EventsInput {}
}
