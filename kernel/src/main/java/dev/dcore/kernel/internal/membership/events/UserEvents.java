package dev.dcore.kernel.internal.membership.events;

import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeIdentity;
import java.util.LinkedHashMap;
import java.util.Map;

/// The state that a node keeps in memory for user events, which applications broadcast by gossip.
/// It consists of a Lamport clock, a sequence number, and filters for duplicate and superseded
/// events. An event that is marked as *coalesced* supersedes earlier coalesced events with the same
/// name. Confined to the node's event loop.
///
/// Invariant: the clock never decreases, and is never behind an event that this node has seen.
final class UserEvents {
  /// Maximum number of names whose latest coalesced event is tracked. Above it, the least recently
  /// used name is evicted. An older event with that name could then be delivered after a newer one.
  static final int NAMES_MAX = 1_024;

  private final NodeIdentity self;
  private final ReplayWindows windows = new ReplayWindows();
  private final Map<String, UserEvent> lastByName = new LinkedHashMap<>(16, 0.75f, true);

  /// The Lamport clock.
  private long time;

  /// The sequence number of the latest local event.
  private long number;

  UserEvents(NodeIdentity self) {
    this.self = self;
    // Start from a higher number after each restart, so that peers do not take new events for
    // duplicates.
    this.number = Incarnation.ofBoot(self.boot());
  }

  /// Creates a local event with a later time than all events seen so far, and records it as seen.
  ///
  /// @throws IllegalArgumentException if the name or the payload is invalid
  UserEvent create(String name, byte[] payload, boolean coalesced) {
    UserEvent created =
        new UserEvent(
            self.id(),
            number + 1,
            Math.min(time + 1, UserEvent.TIME_MAX),
            name,
            payload.clone(),
            coalesced);
    number++;
    witness(created);
    return created;
  }

  /// Records an event, and returns whether to gossip and deliver it: it must be neither a duplicate
  /// nor superseded.
  boolean witness(UserEvent event) {
    witness(event.time());
    return windows.add(event.origin(), event.number())
        && (!event.coalesced() || recordIfLatest(event));
  }

  /// Advances the clock to at least this time.
  void witness(long peerTime) {
    time = Math.max(time, peerTime);
  }

  long time() {
    return time;
  }

  private boolean recordIfLatest(UserEvent event) {
    UserEvent last = lastByName.get(event.name());
    if (last != null && !event.isAfter(last)) {
      return false;
    }
    lastByName.put(event.name(), event);
    if (lastByName.size() > NAMES_MAX) {
      lastByName.remove(lastByName.keySet().iterator().next());
    }
    return true;
  }
}
