package dev.dcore.node.internal.context;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Paces the requests of one operation that queries every member. Most of them need TLS handshakes.
/// If a thousand started at once, they would time out while they wait for each other, and their
/// replies would exceed the limit on inbound handshakes. Not thread-safe.
public final class FanOut {
  /// In a young JVM, the paced handshakes for this many requests take about a second, which is half
  /// of the usual timeout.
  static final int IN_FLIGHT_MAX = 16;

  private final Executor executor;

  /// The last [#IN_FLIGHT_MAX] requests, oldest first.
  private final Queue<CompletableFuture<?>> latest = new ArrayDeque<>();

  /// @param executor starts the requests that had to wait
  public FanOut(Executor executor) {
    this.executor = executor;
  }

  /// Starts a request now, or when an earlier one has ended. Never blocks.
  public <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> request) {
    CompletableFuture<T> reply =
        latest.size() < IN_FLIGHT_MAX
            ? request.get()
            : latest.remove().handle((_, _) -> request).thenComposeAsync(Supplier::get, executor);
    latest.add(reply);
    return reply;
  }
}
