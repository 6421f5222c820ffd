package dev.dcore.node;

import java.time.Duration;

/// Settings of [GuardedRequests].
///
/// @param attempts for each request, the first included. At most one request in ten is retried, so
///   that retries do not add to an overload
/// @param repeatable whether requests are idempotent, and so are retried although they may have
///   been handled
/// @param perSecond requests to one member; further ones fail at once
/// @param failuresMax in a row, after which requests to a member fail at once
/// @param rest for which they do so, before one is let through to try
public record RequestPolicy(
    int attempts, boolean repeatable, double perSecond, int failuresMax, Duration rest) {
  public static final RequestPolicy DEFAULT =
      new RequestPolicy(3, false, Double.POSITIVE_INFINITY, 5, Duration.ofSeconds(5));

  /// @throws IllegalArgumentException in one sentence for people
  public RequestPolicy {
    if (attempts < 1 || failuresMax < 1 || !(perSecond > 0) || rest.isNegative()) {
      throw new IllegalArgumentException(
          "attempts, perSecond and failuresMax must be positive, and rest must not be negative");
    }
  }

  public RequestPolicy withAttempts(int number) {
    return new RequestPolicy(number, repeatable, perSecond, failuresMax, rest);
  }

  /// For idempotent requests, which may be handled twice.
  public RequestPolicy whenRepeatable() {
    return new RequestPolicy(attempts, true, perSecond, failuresMax, rest);
  }

  public RequestPolicy withRate(double requestsPerSecond) {
    return new RequestPolicy(attempts, repeatable, requestsPerSecond, failuresMax, rest);
  }

  public RequestPolicy withBreaker(int failuresInARow, Duration time) {
    return new RequestPolicy(attempts, repeatable, perSecond, failuresInARow, time);
  }
}
