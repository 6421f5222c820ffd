package dev.dcore.sim.time;

import dev.dcore.kernel.internal.base.Invariant;
import org.jspecify.annotations.Nullable;

/// Holds the events of the next two seconds, which are nearly all events of an [EventQueue]. It is
/// a calendar queue (Brown, "Calendar queues", CACM 31(10), 1988) of short time slots, each a
/// sorted circular list. Adding, removing and finding the first event take constant time on
/// average.
@SuppressWarnings("ReferenceEquality") // Events are compared by identity.
final class NearEvents {
  /// A slot spans 2^15 ns, or 33 microseconds. In a cluster of 10,000 nodes it holds about one
  /// event.
  private static final int SLOT_BITS = 15;

  /// The slots cover 2.1 seconds, which is more than one SWIM protocol period.
  private static final int SLOTS = 1 << 16;

  private static final int SLOT_MASK = SLOTS - 1;

  /// The head of each slot's circular list, or null if the slot is empty.
  private final @Nullable Event[] slots = new Event[SLOTS];

  /// One bit for each slot that is not empty.
  private final long[] occupied = new long[SLOTS / Long.SIZE];

  private int size;

  /// Whether this time is within the calendar's range.
  static boolean covers(long nowNanos, long atNanos) {
    return (atNanos >>> SLOT_BITS) - (nowNanos >>> SLOT_BITS) < SLOTS;
  }

  /// Inserts the event after all others with the same time.
  void add(Event event) {
    int slot = slotOf(event.atNanos);
    Event first = slots[slot];
    size++;
    if (first == null) {
      slots[slot] = event;
      occupied[slot / Long.SIZE] |= 1L << slot;
      event.next = event;
      event.previous = event;
      return;
    }
    Event predecessor = previous(first);
    while (predecessor != first && predecessor.atNanos > event.atNanos) {
      predecessor = previous(predecessor);
    }
    if (predecessor == first && first.atNanos > event.atNanos) {
      slots[slot] = event;
      predecessor = previous(first);
    }
    link(predecessor, event);
  }

  void remove(Event event) {
    int slot = slotOf(event.atNanos);
    Event next = Invariant.present(event.next, "a queued event must be linked into its slot");
    size--;
    if (next == event) {
      slots[slot] = null;
      occupied[slot / Long.SIZE] &= ~(1L << slot);
    } else {
      Event previous = previous(event);
      previous.next = next;
      next.previous = previous;
      if (slots[slot] == event) {
        slots[slot] = next;
      }
    }
    event.next = null;
    event.previous = null;
  }

  /// Returns the earliest event, or null. No event may be earlier than `nowNanos`.
  @Nullable Event first(long nowNanos) {
    if (size == 0) {
      return null;
    }
    int from = slotOf(nowNanos);
    int word = from / Long.SIZE;
    long bits = occupied[word] & (-1L << from);
    while (bits == 0) {
      word = (word + 1) % occupied.length;
      bits = occupied[word];
    }
    return slots[word * Long.SIZE + Long.numberOfTrailingZeros(bits)];
  }

  private static void link(Event predecessor, Event event) {
    Event next = Invariant.present(predecessor.next, "a queued event must be linked into its slot");
    event.previous = predecessor;
    event.next = next;
    predecessor.next = event;
    next.previous = event;
  }

  private static Event previous(Event event) {
    return Invariant.present(event.previous, "a queued event must be linked into its slot");
  }

  private static int slotOf(long atNanos) {
    return (int) (atNanos >>> SLOT_BITS) & SLOT_MASK;
  }
}
