package dev.dcore.sim.check.model;

import java.time.Duration;

/// Interns clock readings, so that the model checker can store each as a small id. Id 0 is the
/// start time. Thread-safe.
final class Clocks {
  /// The initial reading. Not zero, because no real clock starts there.
  static final long START_NANOS = Duration.ofSeconds(1000).toNanos();

  /// The length of a simulated process pause. It exceeds any timeout or lease of a protocol.
  static final long PAUSE_NANOS = Duration.ofHours(1).toNanos();

  /// A restart takes this long, so that a node never sees the same time before and after it.
  static final long RESTART_NANOS = Duration.ofMillis(1).toNanos();

  /// Maximum timer delay. Longer delays are clamped, so that their sums do not overflow.
  static final long DELAY_NANOS_MAX = Duration.ofDays(365).toNanos();

  private final Interner<Long, Long> times = new Interner<>();

  Clocks() {
    int _ = time(START_NANOS);
  }

  /// Returns the id of a clock reading, and assigns a new id if the reading is new.
  int time(long nanos) {
    return times.number(nanos, () -> nanos);
  }

  /// Returns the clock reading that has this id.
  long nanos(int time) {
    return times.get(time);
  }
}
