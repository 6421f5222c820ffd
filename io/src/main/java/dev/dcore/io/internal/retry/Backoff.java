package dev.dcore.io.internal.retry;

import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/// Computes the pauses of one retry loop: exponential backoff with jitter ([BackoffPolicy]).
///
/// ```java
/// Backoff backoff = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(1));
/// while (!attempt()) {
///   scheduler.sleep(backoff.next());
/// }
/// ```
///
/// Not thread-safe: use one instance per retry loop.
public final class Backoff {
  private final BackoffPolicy policy;
  private final RandomGenerator random;
  private int retries;

  public Backoff(Duration first, Duration max) {
    this(first, max, () -> ThreadLocalRandom.current().nextLong());
  }

  /// Creates a backoff whose pauses grow from `first` to `max`.
  ///
  /// @param random the source of jitter; a seeded generator makes the pauses reproducible
  public Backoff(Duration first, Duration max, RandomGenerator random) {
    this.policy = new BackoffPolicy(first.toNanos(), max.toNanos());
    this.random = random;
  }

  /// Returns the pause before the next retry, and advances the backoff by one step.
  public Duration next() {
    long nanos = policy.pauseNanos(retries, (low, high) -> high - random.nextLong(high - low + 1));
    retries = Math.min(retries + 1, Long.SIZE);
    return Duration.ofNanos(nanos);
  }

  /// Like [#next()], but capped at the time that remains until a deadline, and never negative.
  public Duration next(long remainingNanos) {
    return Duration.ofNanos(Math.clamp(remainingNanos, 0, next().toNanos()));
  }

  /// Resets the backoff to its initial pause. Call it after a successful attempt.
  public void reset() {
    retries = 0;
  }
}
