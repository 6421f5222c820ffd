package dev.dcore.kernel.internal.membership.events;

import dev.dcore.kernel.transport.Address;

/// The actions that the [Events] state machine asks its caller to perform.
public sealed interface EventsEffect {
  record SendDatagram(Address to, EventMessage message) implements EventsEffect {}

  record SendStream(Address to, EventMessage message) implements EventsEffect {}

  /// Sets or reschedules the timer for the next gossip round. When it fires, the state machine
  /// receives one [EventsInput.RoundDue].
  record SetRound(long deadlineNanos) implements EventsEffect {}

  /// Delivers an event to the application. Each event, including a local one, is delivered at most
  /// once.
  record Happened(UserEvent event) implements EventsEffect {}

  /// The result of an [EventsInput.Send].
  ///
  /// @param ticket the id of that request
  /// @param refused why the event was rejected, or empty if it was accepted
  /// @param time the event's Lamport time, or 0 if it was rejected
  record Sent(long ticket, String refused, long time) implements EventsEffect {}

  record Trace(EventsTrace event) implements EventsEffect {}
}
