package dev.dcore.sim.time;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The simulator's event queue and virtual clock. Events run in time order, and simultaneous events
/// in the order in which they were scheduled. Only this queue advances virtual time.
@Internal
public final class EventQueue {
  private static final Comparator<Event> ORDER =
      Comparator.<Event>comparingLong(event -> event.atNanos)
          .thenComparingLong(event -> event.sequence);

  /// To detect livelocks, virtual time is divided into *moments* of about a millisecond.
  private static final int MOMENT_BITS = 20;

  /// Maximum number of events in one moment. Exceeding it indicates a process that wakes up
  /// endlessly.
  private static final long MOMENT_EVENTS_MAX = 5_000_000;

  private final NearEvents near = new NearEvents();

  /// The few events beyond the range of [NearEvents], mostly future faults. They stay here until
  /// they run.
  private final PriorityQueue<Event> far = new PriorityQueue<>(ORDER);

  private final List<Runnable> afterEachEvent = new ArrayList<>();

  private long nowNanos;
  private long scheduled;
  private long executed;
  private long executedBeforeMoment;

  /// Returns the virtual nanoseconds since the run began.
  public long nowNanos() {
    return nowNanos;
  }

  /// Returns the total number of scheduling calls so far.
  public long scheduled() {
    return scheduled;
  }

  public long executed() {
    return executed;
  }

  /// Returns whether no event is scheduled.
  public boolean isEmpty() {
    return first() == null;
  }

  /// Schedules an event, or reschedules it if it is already scheduled.
  public void at(long atNanos, Event event) {
    Invariant.check(atNanos >= nowNanos, "an event cannot be scheduled in the past");
    cancel(event);
    event.atNanos = atNanos;
    event.sequence = scheduled++;
    if (NearEvents.covers(nowNanos, atNanos)) {
      event.place = Event.Place.NEAR;
      near.add(event);
    } else {
      event.place = Event.Place.FAR;
      far.add(event);
    }
  }

  public void in(long delayNanos, Event event) {
    at(nowNanos + delayNanos, event);
  }

  public void at(long atNanos, Runnable action) {
    at(atNanos, new Action(action));
  }

  public void in(long delayNanos, Runnable action) {
    at(nowNanos + delayNanos, action);
  }

  /// Cancels an event. Does nothing if it is not scheduled.
  public void cancel(Event event) {
    switch (event.place) {
      case NOWHERE -> {}
      case NEAR -> near.remove(event);
      case FAR -> far.remove(event);
    }
    event.place = Event.Place.NOWHERE;
  }

  /// Runs the action after every event from now on, to check what must hold between events.
  public void afterEachEvent(Runnable action) {
    afterEachEvent.add(action);
  }

  /// Runs the next event if it is due by `untilNanos`.
  ///
  /// @throws Invariant.Violation if events keep scheduling each other without time advancing
  /// @return false if no event is due, in which case the clock is at `untilNanos`
  public boolean runNext(long untilNanos) {
    Event next = first();
    if (next == null || next.atNanos > untilNanos) {
      nowNanos = Math.max(nowNanos, untilNanos);
      return false;
    }
    cancel(next);
    if (next.atNanos >>> MOMENT_BITS != nowNanos >>> MOMENT_BITS) {
      executedBeforeMoment = executed;
    }
    nowNanos = next.atNanos;
    executed++;
    Invariant.check(
        executed - executedBeforeMoment <= MOMENT_EVENTS_MAX,
        "virtual time must advance, but events keep scheduling each other");
    next.run();
    for (int i = 0; i < afterEachEvent.size(); i++) {
      afterEachEvent.get(i).run();
    }
    return true;
  }

  /// Runs events until the given virtual time.
  public void runUntil(long untilNanos) {
    while (runNext(untilNanos)) {
      // runNext does all the work.
    }
  }

  /// Runs events until the condition holds or the given virtual time is reached.
  ///
  /// @return whether the condition holds
  public boolean runUntil(BooleanSupplier condition, long untilNanos) {
    while (!condition.getAsBoolean()) {
      if (!runNext(untilNanos)) {
        return condition.getAsBoolean();
      }
    }
    return true;
  }

  /// Runs events for the given amount of virtual time.
  public void runFor(long nanos) {
    runUntil(nowNanos + nanos);
  }

  private @Nullable Event first() {
    Event firstNear = near.first(nowNanos);
    Event firstFar = far.peek();
    return firstFar == null || (firstNear != null && firstNear.before(firstFar))
        ? firstNear
        : firstFar;
  }

  /// Wraps a `Runnable` as a one-shot event.
  private static final class Action extends Event {
    private final Runnable action;

    Action(Runnable action) {
      this.action = action;
    }

    @Override
    protected void run() {
      action.run();
    }
  }
}
