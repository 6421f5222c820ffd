package dev.dcore.node.internal.operations.dashboard;

import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An answer that callers share, so that many pages cause no more work than one. Callers that
/// arrive while it is computed wait for it. Thread-safe.
final class Cached<T> {
  private final Scheduler scheduler;
  private @Nullable T value;
  private long finishedNanos;

  Cached(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// Returns the last answer, or computes a new one if that was finished at least `pause` ago.
  synchronized T get(Duration pause, Supplier<T> compute) {
    T known = value;
    if (known == null || scheduler.nanoTime() - finishedNanos >= pause.toNanos()) {
      known = compute.get();
      value = known;
      finishedNanos = scheduler.nanoTime();
    }
    return known;
  }
}
