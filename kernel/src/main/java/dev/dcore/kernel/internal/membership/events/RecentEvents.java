package dev.dcore.kernel.internal.membership.events;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Mix;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The latest events, kept so that anti-entropy can send them to members that missed the gossip.
/// Confined to the node's loop.
///
/// Invariant: at most [#EVENTS_MAX] events are kept. Eviction follows a total order, not the order
/// of arrival, so that members converge on the same set.
final class RecentEvents {
  /// Maximum number of events kept; equal to the capacity of the gossip queue.
  static final int EVENTS_MAX = EventQueue.EVENTS_MAX;

  /// Events expire at this age. Anti-entropy stops when the last one has expired.
  static final long AGE_NANOS_MAX = Duration.ofMinutes(10).toNanos();

  /// A retained event.
  ///
  /// @param createdNanos the estimated time of the event's creation, on the local clock
  private record Entry(UserEvent event, long createdNanos) {}

  /// The eviction order. It is the same on all members, so they all evict the same events.
  private static final Comparator<UserEvent> ORDER =
      Comparator.comparingLong(UserEvent::time)
          .thenComparing(UserEvent::origin)
          .thenComparingLong(UserEvent::number);

  private final TreeMap<UserEvent, Entry> entries = new TreeMap<>(ORDER);

  /// The coalesced events in [#entries], by name.
  private final Map<String, UserEvent> coalesced = new LinkedHashMap<>();

  /// Adds an event. An event that is marked as coalesced replaces older coalesced events with the
  /// same name, so only the latest is kept.
  void add(UserEvent event, long createdNanos) {
    if (event.coalesced()) {
      UserEvent last = coalesced.get(event.name());
      if (last != null && !event.isAfter(last)) {
        return;
      }
      coalesced.put(event.name(), event);
      if (last != null) {
        entries.remove(last);
      }
    }
    entries.put(event, new Entry(event, createdNanos));
    if (entries.size() > EVENTS_MAX) {
      forget(entries.firstKey());
    }
  }

  /// Removes the events that are older than [#AGE_NANOS_MAX].
  void expire(long nowNanos) {
    for (Entry each : List.copyOf(entries.values())) {
      if (nowNanos - each.createdNanos > AGE_NANOS_MAX) {
        forget(each.event);
      }
    }
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /// Returns a hash of the set of events.
  long digest() {
    long digest = 0;
    for (UserEvent each : entries.keySet()) {
      NodeId origin = each.origin();
      digest += Mix.finish(Mix.combine(Mix.combine(origin.high(), origin.low()), each.number()));
    }
    return digest;
  }

  List<EventMessage.Name> names() {
    return entries.keySet().stream().map(EventMessage.Name::of).toList();
  }

  /// Returns the events that are missing from a peer's list, oldest first. The order matters,
  /// because the peer's duplicate filter ([ReplayWindows]) rejects an event that is much older than
  /// one it has already received.
  List<EventMessage.Old> missingFrom(List<EventMessage.Name> peerEvents, long nowNanos) {
    Set<EventMessage.Name> known = new LinkedHashSet<>(peerEvents);
    List<EventMessage.Old> missing = new ArrayList<>();
    for (Entry each : entries.values()) {
      if (!known.contains(EventMessage.Name.of(each.event))) {
        missing.add(new EventMessage.Old(each.event, Math.max(0, nowNanos - each.createdNanos)));
      }
    }
    return missing;
  }

  boolean containsAll(List<EventMessage.Name> peerEvents) {
    return new LinkedHashSet<>(names()).containsAll(peerEvents);
  }

  private void forget(UserEvent event) {
    entries.remove(event);
    coalesced.remove(event.name(), event);
  }
}
