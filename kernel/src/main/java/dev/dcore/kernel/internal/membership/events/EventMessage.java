package dev.dcore.kernel.internal.membership.events;

import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import java.util.List;

/// The messages that [Events] uses to broadcast user events. [Spread] gossips new events. [Recent],
/// [Have] and [Missed] recover events that gossip failed to deliver (anti-entropy). [AskTime] and
/// [TimeIs] synchronize the Lamport clock.
public sealed interface EventMessage {
  /// Gossips events.
  record Spread(List<UserEvent> events) implements EventMessage {
    public Spread {
      events = List.copyOf(events);
    }
  }

  /// Starts an anti-entropy exchange by sending a digest of the sender's recent events. If the
  /// receiver's digest differs, it replies with [Have].
  record Recent(long digest) implements EventMessage {}

  /// Lists the ids of the sender's recent events. The receiver replies with any of its own events
  /// that are not in the list.
  ///
  /// @param answer whether this message replies to another [Have]. If so, the receiver does not
  ///   send its own list again
  record Have(List<Name> names, boolean answer) implements EventMessage {
    public Have {
      names = List.copyOf(names);
      requireBounded(names);
    }
  }

  /// The reply to [Have]. It carries the events that were missing from the list.
  record Missed(List<Old> events) implements EventMessage {
    public Missed {
      events = List.copyOf(events);
      requireBounded(events);
    }
  }

  /// The unique id of an event. It is unrelated to [UserEvent#name], which the user chooses.
  ///
  /// @param origin the node that created the event
  /// @param number the event's sequence number on that node
  record Name(NodeId origin, long number) {
    /// @throws IllegalArgumentException if the origin or the number is invalid
    public Name {
      if (origin.equals(NodeId.NONE) || !Incarnation.valid(number)) {
        throw new IllegalArgumentException("an event needs a valid origin and number");
      }
    }

    static Name of(UserEvent event) {
      return new Name(event.origin(), event.number());
    }
  }

  /// An event that was gossiped earlier.
  ///
  /// @param ageNanos the time since the event was gossiped. A timestamp would not work, because the
  ///   clocks of two nodes are not comparable
  record Old(UserEvent event, long ageNanos) {
    /// @throws IllegalArgumentException if the age is negative
    public Old {
      if (ageNanos < 0) {
        throw new IllegalArgumentException("an event's age must not be negative");
      }
    }
  }

  private static void requireBounded(List<?> list) {
    if (list.size() > RecentEvents.EVENTS_MAX) {
      throw new IllegalArgumentException("too many recent events: " + list.size());
    }
  }

  /// Requests the receiver's Lamport time, before the sender creates its first event.
  record AskTime() implements EventMessage {}

  /// The reply to [AskTime].
  ///
  /// @param time the sender's Lamport time, or 0 if it has seen no event
  record TimeIs(long time) implements EventMessage {
    /// @throws IllegalArgumentException if the time is out of range
    public TimeIs {
      if (time < 0 || time > UserEvent.TIME_MAX) {
        throw new IllegalArgumentException("the Lamport time is out of range");
      }
    }
  }
}
