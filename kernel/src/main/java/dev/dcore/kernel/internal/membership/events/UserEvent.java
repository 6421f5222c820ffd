package dev.dcore.kernel.internal.membership.events;

import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.MemberName;
import java.util.Arrays;

/// An event that an application broadcasts to the cluster.
///
/// @param origin the node that created the event
/// @param number the origin's sequence number. As in a member's incarnation number, the high bits
///   count the node's starts and the low bits hold a counter. Together, `origin` and `number`
///   identify the event
/// @param time the origin's Lamport time, which is higher than the time of every event that the
///   origin had seen ("Time, Clocks, and the Ordering of Events in a Distributed System", CACM
///   21(7), 1978)
/// @param name the event's name, which may contain letters, digits and `. _ -`
/// @param payload the application's data, which must not be modified
/// @param coalesced whether this event supersedes older coalesced events of the same name, which
///   may then be dropped
public record UserEvent(
    NodeId origin, long number, long time, String name, byte[] payload, boolean coalesced) {
  /// Maximum size of a payload. It is small, as in Serf, because every member retransmits an event
  /// and several events share a datagram.
  public static final int PAYLOAD_BYTES_MAX = 512;

  /// Maximum Lamport time: the largest integer that every JSON parser represents exactly.
  public static final long TIME_MAX = (1L << 53) - 1;

  /// Maximum encoded size of an event, excluding its name and payload.
  private static final int FIXED_BYTES_MAX = 48;

  /// @throws IllegalArgumentException if a component is invalid
  public UserEvent {
    MemberName.require("an event's name", name);
    if (payload.length > PAYLOAD_BYTES_MAX) {
      throw new IllegalArgumentException(
          "an event's payload has "
              + payload.length
              + " bytes; at most "
              + PAYLOAD_BYTES_MAX
              + " can be sent: store larger data elsewhere, and send a reference to it");
    }
    if (origin.equals(NodeId.NONE) || !Incarnation.valid(number)) {
      throw new IllegalArgumentException("an event needs a valid origin and number");
    }
    if (time <= 0 || time > TIME_MAX) {
      throw new IllegalArgumentException("an event's time is out of range");
    }
  }

  /// Returns an upper bound on the event's encoded size, in bytes. The name is ASCII, so it takes
  /// one byte per character.
  public int bytesMax() {
    return FIXED_BYTES_MAX + name.length() + payload.length;
  }

  /// Returns whether this event supersedes the other. Events of one origin are ordered by number.
  /// Others are ordered by Lamport time, and then by origin.
  public boolean isAfter(UserEvent other) {
    if (origin.equals(other.origin)) {
      return number > other.number;
    }
    return time != other.time ? time > other.time : origin.compareTo(other.origin) > 0;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof UserEvent event
        && event.origin.equals(origin)
        && event.number == number
        && event.time == time
        && event.name.equals(name)
        && event.coalesced == coalesced
        && Arrays.equals(event.payload, payload);
  }

  @Override
  public int hashCode() {
    return origin.hashCode() * 31 + Long.hashCode(number);
  }
}
