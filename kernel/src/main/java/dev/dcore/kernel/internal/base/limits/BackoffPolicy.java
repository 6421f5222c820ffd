package dev.dcore.kernel.internal.base.limits;

import dev.dcore.kernel.internal.base.Mix;
import java.util.function.LongBinaryOperator;

/// Computes the pauses between retries, using exponential backoff with jitter. Each pause has a
/// ceiling, which doubles with each retry up to a maximum. The pause is a random time between half
/// the ceiling and the full ceiling. Callers that failed together therefore spread out, and none
/// retries immediately.
///
/// @param firstNanos the ceiling of the first pause
/// @param maxNanos the highest ceiling
public record BackoffPolicy(long firstNanos, long maxNanos) {
  public BackoffPolicy {
    if (firstNanos <= 0 || maxNanos < firstNanos) {
      throw new IllegalArgumentException(
          "the first pause must be positive and at most the maximum");
    }
  }

  /// Returns the pause before the next retry.
  ///
  /// @param retries the retries since the last success; 0 for the first pause
  /// @param randomBetween a function that returns a random number between its two arguments,
  ///   inclusive
  public long pauseNanos(int retries, LongBinaryOperator randomBetween) {
    boolean capped = retries >= Long.SIZE - 1 || firstNanos > maxNanos >> retries;
    long ceiling = capped ? maxNanos : firstNanos << retries;
    return randomBetween.applyAsLong(ceiling - ceiling / 2, ceiling);
  }

  /// Returns the pause before the next retry, for a protocol that has no source of randomness.
  ///
  /// @param retries the retries since the last success; 0 for the first pause
  /// @param seed the number from which the jitter is derived. It should differ between callers and
  ///   between calls, as the reading of a monotonic clock does.
  public long pauseNanos(int retries, long seed) {
    return pauseNanos(
        retries, (low, high) -> low + Math.floorMod(Mix.combine(seed, retries), high - low + 1));
  }
}
