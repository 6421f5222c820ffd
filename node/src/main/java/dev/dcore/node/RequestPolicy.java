package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import java.time.Duration;

/// The retry, rate limit and circuit breaker settings of [GuardedRequests].
///
/// @param attempts the maximum number of attempts per request, including the first. At most one
///   request in ten is retried, so that retries do not worsen an overload.
/// @param repeatable whether requests are idempotent. If so, a request is retried even if it may
///   already have been handled.
/// @param perSecond the rate limit per member. Requests above it fail immediately.
/// @param failuresMax the number of consecutive failures that opens a member's circuit breaker.
///   While the breaker is open, requests to that member fail immediately.
/// @param rest how long the breaker stays open before it lets a trial request through
@Api
public record RequestPolicy(
    int attempts, boolean repeatable, double perSecond, int failuresMax, Duration rest) {
  /// Three attempts, no retry of a request that may have been handled, and no rate limit. The
  /// circuit breaker opens for five seconds after five consecutive failures.
  public static final RequestPolicy DEFAULT =
      new RequestPolicy(3, false, Double.POSITIVE_INFINITY, 5, Duration.ofSeconds(5));

  /// @throws IllegalArgumentException if `attempts`, `perSecond` or `failuresMax` is not positive,
  ///   or `rest` is negative
  public RequestPolicy {
    if (attempts < 1 || failuresMax < 1 || !(perSecond > 0) || rest.isNegative()) {
      throw new IllegalArgumentException(
          "attempts, perSecond and failuresMax must be positive, and rest must not be negative");
    }
  }

  /// Returns a copy with this maximum number of attempts, including the first.
  public RequestPolicy withAttempts(int maxAttempts) {
    return new RequestPolicy(maxAttempts, repeatable, perSecond, failuresMax, rest);
  }

  /// Returns a copy that treats requests as idempotent, which means that they may safely be handled
  /// twice.
  public RequestPolicy whenRepeatable() {
    return new RequestPolicy(attempts, true, perSecond, failuresMax, rest);
  }

  /// Returns a copy with a rate limit per member. Requests above it fail immediately.
  public RequestPolicy withRate(double requestsPerSecond) {
    return new RequestPolicy(attempts, repeatable, requestsPerSecond, failuresMax, rest);
  }

  /// Returns a copy with different circuit breaker settings. After `consecutiveFailures` failures
  /// in a row, requests to the failing member are rejected immediately for `openDuration`.
  public RequestPolicy withBreaker(int consecutiveFailures, Duration openDuration) {
    return new RequestPolicy(attempts, repeatable, perSecond, consecutiveFailures, openDuration);
  }
}
