package dev.dcore.node.internal.remote;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.endpoints.Endpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Sends a client's store operations to the agents (servers) over HTTP, and fails over between
/// them. It converts failures to [GroupFailed], so that callers see the same exceptions on a client
/// as on a cluster member.
///
/// @param timeout how long to wait for a response from each agent
public record StoreAgents(Failover failover, Duration timeout, Scheduler scheduler) {
  /// Returns a copy with another timeout.
  public StoreAgents within(Duration newTimeout) {
    return new StoreAgents(failover, newTimeout, scheduler);
  }

  /// Returns a copy whose timeout is extended by the duration of a long poll.
  public StoreAgents waiting(Duration wait) {
    return wait.isPositive() ? within(timeout.plus(wait)) : this;
  }

  public <Q, A> A call(Endpoint<Q, A> endpoint, Q request) throws DcoreException {
    try {
      return failover.caller(timeout).call(endpoint, request);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /// Calls a long-polling endpoint. Completing `cancellation` cancels the wait. See
  /// [Caller#call(Endpoint, Object, CompletableFuture)].
  public <Q, A> A call(Endpoint<Q, A> endpoint, Q request, CompletableFuture<?> cancellation)
      throws DcoreException {
    try {
      return failover.caller(timeout).call(endpoint, request, cancellation);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /// Runs [#call(Endpoint, Object)] on another thread.
  public <Q, A> CompletableFuture<A> submit(Endpoint<Q, A> endpoint, Q request) {
    return scheduler.supply(() -> call(endpoint, request));
  }

  private static GroupFailed failed(IOException e) {
    GroupFailed failed = new GroupFailed(ErrorCode.of(e), String.valueOf(e.getMessage()));
    failed.initCause(e);
    return failed;
  }

  /// Rounds up to whole milliseconds, the unit of the API, so that a timeout or delay never expires
  /// early.
  public static Duration roundedUp(Duration time) {
    long nanos = TimeUnit.NANOSECONDS.convert(time);
    return Duration.ofMillis(Math.min(Math.ceilDiv(nanos, 1_000_000), Long.MAX_VALUE / 1_000_000));
  }
}
