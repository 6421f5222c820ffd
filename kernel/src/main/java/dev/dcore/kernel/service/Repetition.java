package dev.dcore.kernel.service;

import java.time.Duration;

/// Runs a service's action periodically; see [Host#every].
final class Repetition {
  /// Timers are identified by keys. Only one timer is needed here, and its key is `true`.
  private final Timers<Boolean> timers;

  private final long periodNanos;
  private final Runnable action;

  Repetition(Host host, Duration period, Runnable action) {
    this.timers = host.timers(_ -> runAndReschedule());
    this.periodNanos = period.toNanos();
    this.action = action;
  }

  /// Runs the action, and schedules the next run.
  void runAndReschedule() {
    action.run();
    timers.set(true, periodNanos);
  }
}
