package dev.dcore.io.retry;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/// Exponential backoff with jitter. The ceiling doubles with each retry, up to a maximum. Each
/// pause is drawn from the upper half of its ceiling, so callers that failed together spread out,
/// and none retries at once.
///
/// ```java
/// Backoff backoff = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(1));
/// while (!attempt()) {
///   scheduler.sleep(backoff.next());
/// }
/// ```
///
/// Not thread-safe: each retry loop has its own.
public final class Backoff {
  private final long firstNanos;
  private final long maxNanos;
  private final RandomGenerator random;
  private long ceilingNanos;

  public Backoff(Duration first, Duration max) {
    this(first, max, () -> ThreadLocalRandom.current().nextLong());
  }

  /// @param random the source of jitter; a seeded one makes the pauses reproducible
  public Backoff(Duration first, Duration max, RandomGenerator random) {
    if (!first.isPositive() || max.compareTo(first) < 0) {
      throw new IllegalArgumentException("first must be positive, and max at least as long");
    }
    this.firstNanos = first.toNanos();
    this.maxNanos = max.toNanos();
    this.random = random;
    this.ceilingNanos = firstNanos;
  }

  /// The pause before the next retry.
  public Duration next() {
    long ceiling = ceilingNanos;
    ceilingNanos = ceiling > maxNanos / 2 ? maxNanos : 2 * ceiling;
    return Duration.ofNanos(ceiling - random.nextLong(ceiling / 2 + 1));
  }

  /// As [#next()], but no longer than the time that remains until a deadline, and never negative.
  public Duration next(long remainingNanos) {
    return Duration.ofNanos(Math.clamp(remainingNanos, 0, next().toNanos()));
  }

  /// Starts again with the first pause, after a success.
  public void reset() {
    ceilingNanos = firstNanos;
  }
}
