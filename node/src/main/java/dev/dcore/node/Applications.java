package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The [applications][Application] of a node. Thread-safe.
@Api
public abstract class Applications {
  /// Constructor for the implementation and for test fakes.
  protected Applications() {}

  /// Returns the status of each application instance that is active on this node or waiting to
  /// start.
  public abstract List<ApplicationReport> list();

  /// Sends a request to an application. The request is routed to the share (partition) that owns
  /// the key, on whichever node that share runs. If the share is moving to another node, the
  /// request waits.
  ///
  /// @param key the key that selects the share; any key will do if the application runs on one node
  /// @return a future for the response, which fails with [MessageFailed] on error. If the failure
  ///   is indeterminate, the request may still have been handled
  /// @throws java.util.NoSuchElementException if this node has no such application
  /// @throws IllegalArgumentException if the application runs on every node
  public abstract <A> CompletableFuture<A> request(
      String application, String key, Object message, Class<A> responseType, Duration timeout);
}
