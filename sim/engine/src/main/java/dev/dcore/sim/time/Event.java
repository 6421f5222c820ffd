package dev.dcore.sim.time;

import dev.dcore.kernel.annotations.Internal;
import org.jspecify.annotations.Nullable;

/// An action scheduled in virtual time. The event itself serves as the node in the queue's data
/// structure, so rescheduling or cancelling it needs no allocation and usually no search. It can be
/// in only one [EventQueue] at a time.
@Internal
public abstract class Event {
  /// Which part of the queue holds the event. Events that are due soon (`NEAR`) are kept separately
  /// from later ones (`FAR`).
  enum Place {
    NOWHERE,
    NEAR,
    FAR
  }

  Place place = Place.NOWHERE;
  long atNanos;
  long sequence;

  /// The event's neighbours while it is in [NearEvents], which keeps a circular list for each time
  /// slot.
  @Nullable Event next;

  @Nullable Event previous;

  /// Executes the event. The event has already been removed from the queue, so it may schedule
  /// itself again.
  protected abstract void run();

  /// Whether the event is in a queue.
  public final boolean scheduled() {
    return place != Place.NOWHERE;
  }

  final boolean before(Event other) {
    return atNanos != other.atNanos ? atNanos < other.atNanos : sequence < other.sequence;
  }
}
