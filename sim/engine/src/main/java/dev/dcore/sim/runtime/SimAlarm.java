package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.ports.Alarm;
import dev.dcore.sim.time.Event;
import dev.dcore.sim.time.EventQueue;

/// The wake-up timer of one event loop, in virtual time. It only signals the deadline: a paused or
/// busy loop may handle it later.
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class SimAlarm extends Event implements Alarm {
  private final EventQueue queue;
  private final SimClock clock;
  private final Runnable onRing;
  private long wakeNanos = Long.MAX_VALUE;

  /// Creates an alarm without a deadline.
  ///
  /// @param clock the clock of the loop's machine
  /// @param onRing a callback that runs when the deadline may have passed. Call [#takeDue] to find
  ///   out whether it has
  public SimAlarm(EventQueue queue, SimClock clock, Runnable onRing) {
    this.queue = queue;
    this.clock = clock;
    this.onRing = onRing;
  }

  @Override
  public long wallMillis(long nowNanos) {
    return clock.wallMillis();
  }

  @Override
  public void wakeAt(long deadlineNanos) {
    wakeNanos = deadlineNanos;
    if (deadlineNanos == Long.MAX_VALUE) {
      queue.cancel(this);
    } else {
      queue.in(clock.delayNanos(deadlineNanos), this);
    }
  }

  /// Returns whether the deadline has passed. If so, clears the alarm, and otherwise reschedules
  /// it.
  public boolean takeDue() {
    boolean due = clock.nowNanos() >= wakeNanos;
    wakeAt(due ? Long.MAX_VALUE : wakeNanos);
    return due;
  }

  @Override
  protected void run() {
    onRing.run();
  }
}
