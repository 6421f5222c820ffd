package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.time.EventQueue;

/// A machine's clocks in virtual time. The monotonic clock has an arbitrary origin, may drift, and
/// stops while the machine is suspended. The wall clock can jump.
@Internal
public final class SimClock {
  /// The wall clock at the start of a run: 2030-01-01.
  private static final long WALL_START_MILLIS = 1_893_456_000_000L;

  private final EventQueue queue;
  private long wallAheadMillis;

  /// The virtual time at which the clock was last stopped, resumed or given a new rate. At that
  /// time, the clock showed `baseReadingNanos`.
  private long baseTimeNanos;

  private long baseReadingNanos;
  private double rate = 1;
  private boolean stopped;

  /// Creates a running clock without drift, whose initial reading is `startNanos`.
  public SimClock(EventQueue queue, long startNanos) {
    this.queue = queue;
    this.baseTimeNanos = queue.nowNanos();
    this.baseReadingNanos = startNanos;
  }

  public long nowNanos() {
    if (stopped) {
      return baseReadingNanos;
    }
    long elapsed = queue.nowNanos() - baseTimeNanos;
    return baseReadingNanos + (rate == 1 ? elapsed : (long) (rate * elapsed));
  }

  /// Returns the machine's wall clock in milliseconds since 1970. It follows virtual time, even
  /// while the machine is suspended.
  public long wallMillis() {
    return WALL_START_MILLIS + queue.nowNanos() / 1_000_000 + wallAheadMillis;
  }

  /// Sets the wall clock ahead of the true time, or behind it if negative. The monotonic clock is
  /// not affected.
  public void wallAhead(long millis) {
    wallAheadMillis = millis;
  }

  /// Returns the virtual time until this clock reaches the deadline, at its current rate.
  long delayNanos(long deadlineNanos) {
    long left = Math.max(0, deadlineNanos - nowNanos());
    return rate == 1 ? left : (long) StrictMath.ceil(left / rate);
  }

  /// Whether the clock is running without drift.
  boolean exact() {
    return rate == 1 && !stopped;
  }

  /// Sets the clock's rate relative to virtual time.
  public void run(double nextRate) {
    saveReading();
    rate = nextRate;
  }

  /// Stops the monotonic clock.
  public void stop() {
    saveReading();
    stopped = true;
  }

  /// Resumes the monotonic clock.
  public void go() {
    saveReading();
    stopped = false;
  }

  private void saveReading() {
    baseReadingNanos = nowNanos();
    baseTimeNanos = queue.nowNanos();
  }
}
