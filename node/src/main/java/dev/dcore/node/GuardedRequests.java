package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Sends requests like [Messages#request], with retries, a rate limit and a circuit breaker.
/// Requests fail fast when a member is unresponsive or its rate limit is exceeded. Thread-safe.
///
/// This object watches the cluster's membership. If the failure detector suspects a member, that
/// member counts as unresponsive until it proves that it is alive.
@Api
public abstract class GuardedRequests implements AutoCloseable {
  /// Constructor for the implementation and for test fakes.
  protected GuardedRequests() {}

  /// Sends a request to one member and returns its response.
  ///
  /// @param member the receiver's name or ID
  /// @param timeout the total time for all attempts
  public abstract <A> CompletableFuture<A> request(
      String member, Object message, Class<A> responseType, Duration timeout);

  /// Stops watching for membership changes.
  @Override
  public abstract void close();
}
