package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import java.time.Duration;

/// A rate limit that all members and clients share. Get one from [Dcore#rateLimiter]. Thread-safe.
///
/// **Of the calls that begin and end within any `t` seconds, at most `burst + permitsPerSecond × t`
/// get a permit,** in all programs together. That holds through failovers, partitions and pauses. A
/// changed rate binds within 0.1 s. A restore returns the limiter to the backup's state.
///
/// Concurrent callers share one write, a busy program takes permits in advance, and repeated
/// refusals need no write. A call that throws has granted no permit, although it may have used one
/// up.
@Api
public abstract class RateLimiter {
  /// Constructor for the implementation and for test fakes.
  protected RateLimiter() {}

  /// Takes a permit if one is available. It may wait for the store's answer.
  ///
  /// @return false if the limit is reached
  /// @throws GroupFailed if the store cannot be reached, or has no room for a new limiter
  public abstract boolean tryAcquire() throws GroupFailed, InterruptedException;

  /// Like [#tryAcquire], but waits for a permit. The callers of one program are served in order.
  /// However short the wait, the store gets its usual time to answer.
  ///
  /// @return false if no permit became available in time
  /// @throws IllegalArgumentException if the wait is negative
  public abstract boolean acquire(Duration wait) throws GroupFailed, InterruptedException;

  /// Takes a permit when the transaction commits, and none if it does not. If others take the last
  /// permit first, the transaction runs again, and is refused if that happens twice.
  ///
  /// @return false if the limit is reached; the transaction can still commit
  /// @throws IllegalArgumentException if the transaction is not from [TextKeyValues#transact]
  public abstract boolean tryAcquireIn(TextTransaction transaction)
      throws GroupFailed, InterruptedException;

  /// Stores a rate for all programs, which overrides the rates that they declare until
  /// [#resetRate]. The permits that are left stay available, up to the new burst.
  ///
  /// @throws IllegalArgumentException for a rate that [Dcore#rateLimiter] would reject
  public abstract void setRate(double permitsPerSecond, int burst)
      throws GroupFailed, InterruptedException;

  /// Removes the rate that [#setRate] stored, if any, so that the declared rate applies again.
  public abstract void resetRate() throws GroupFailed, InterruptedException;
}
