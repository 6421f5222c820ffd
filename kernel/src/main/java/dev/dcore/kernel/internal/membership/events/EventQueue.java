package dev.dcore.kernel.internal.membership.events;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The events that this node is gossiping. Each is transmitted a bounded number of times, and those
/// with the fewest transmissions go first. An event may be marked as *coalesced*, which means that
/// only the latest event with its name matters. It then replaces any queued coalesced event of the
/// same name. Confined to the node's event loop.
///
/// Invariant: the queue holds at most [#EVENTS_MAX] events.
final class EventQueue {
  /// The capacity of the queue, which is about as many events as gossip can spread in two or three
  /// seconds. When the queue is full, an event from the local application is rejected, which
  /// provides backpressure. An event from another member instead evicts the event that was sent
  /// most often, since most members already have that one.
  static final int EVENTS_MAX = 128;

  private static final class Entry {
    final UserEvent event;
    int transmits;

    Entry(UserEvent event) {
      this.event = event;
    }
  }

  /// Keyed by name for a coalesced event, and by id for any other.
  private final Map<Object, Entry> entries = new LinkedHashMap<>();

  /// Returns whether a local event would be accepted.
  boolean hasRoom(String name, boolean coalesced) {
    return entries.size() < EVENTS_MAX || (coalesced && entries.containsKey(name));
  }

  /// Enqueues an event.
  ///
  /// @return the event that was evicted, if the queue was full
  List<UserEvent> add(UserEvent event) {
    List<UserEvent> evicted = new ArrayList<>();
    entries.remove(key(event));
    if (entries.size() >= EVENTS_MAX) {
      Entry mostTransmitted = entries.values().stream().max(BY_TRANSMITS).orElseThrow();
      entries.remove(key(mostTransmitted.event));
      evicted.add(mostTransmitted.event);
    }
    entries.put(key(event), new Entry(event));
    return evicted;
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  void clear() {
    entries.clear();
  }

  /// Returns the events for one datagram, and counts a transmission of each.
  ///
  /// @param sendsMax the number of transmissions after which an event leaves the queue
  List<UserEvent> take(int budgetBytes, int sendsMax) {
    List<Entry> inOrder = new ArrayList<>(entries.values());
    inOrder.sort(BY_TRANSMITS);
    List<UserEvent> taken = new ArrayList<>();
    int remainingBytes = budgetBytes;
    for (Entry entry : inOrder) {
      if (entry.event.bytesMax() <= remainingBytes) {
        remainingBytes -= entry.event.bytesMax();
        taken.add(entry.event);
        entry.transmits++;
        if (entry.transmits >= sendsMax) {
          entries.remove(key(entry.event));
        }
      }
    }
    return taken;
  }

  private static final Comparator<Entry> BY_TRANSMITS =
      Comparator.comparingInt(entry -> entry.transmits);

  private static Object key(UserEvent event) {
    return event.coalesced() ? event.name() : EventMessage.Name.of(event);
  }
}
