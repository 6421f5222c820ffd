package dev.dcore.kernel.internal.membership.events;

import dev.dcore.kernel.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;

/// Detects duplicate events. Each *origin* (the node that created an event) numbers its events in
/// sequence. This class keeps a sliding window of those numbers per origin, like the anti-replay
/// window of IPsec (RFC 4303, section 3.4.3). Confined to the node's event loop.
///
/// Invariant: while an origin is tracked, each of its numbers is accepted at most once.
final class ReplayWindows {
  /// The size of the window. An event is treated as a duplicate if its number is at least this far
  /// below the highest number received from its origin.
  static final int WINDOW = Long.SIZE;

  /// Maximum number of tracked origins. Above it, the least recently active origin is evicted. That
  /// origin's events could then be delivered twice, but only in the few seconds during which they
  /// are still gossiped.
  static final int ORIGINS_MAX = 16_384;

  private static final class Origin {
    /// The highest number received.
    long highest;

    /// Bit i is set if number `highest - i` was received.
    long seen;
  }

  private final Map<NodeId, Origin> origins = new LinkedHashMap<>(16, 0.75f, true);

  /// Records an event, and returns whether it is new.
  boolean add(NodeId origin, long number) {
    Origin window = origins.get(origin);
    if (window == null) {
      window = new Origin();
      origins.put(origin, window);
      evictOldest();
    }
    if (number > window.highest) {
      long ahead = number - window.highest;
      window.seen = ahead >= WINDOW ? 1 : (window.seen << ahead) | 1;
      window.highest = number;
      return true;
    }
    long behind = window.highest - number;
    if (behind >= WINDOW || (window.seen & (1L << behind)) != 0) {
      return false;
    }
    window.seen |= 1L << behind;
    return true;
  }

  private void evictOldest() {
    if (origins.size() > ORIGINS_MAX) {
      origins.remove(origins.keySet().iterator().next());
    }
  }
}
