package dev.dcore.kernel.service;

import java.time.Duration;

/// Runs a service's action periodically; see [Host#every].
final class Repetition {
  private final Timers<String> timers;

  /// The key of the only timer, which names it in reports.
  private final String key;

  private final long periodNanos;
  private final Runnable action;

  Repetition(Host host, Duration period, Runnable action) {
    this.timers = host.timers(_ -> runAndReschedule());
    this.key = "every " + period.toMillis() + " ms";
    this.periodNanos = period.toNanos();
    this.action = action;
  }

  /// Runs the action, and schedules the next run.
  void runAndReschedule() {
    action.run();
    timers.set(key, periodNanos);
  }
}
