package dev.dcore.node.internal.base;

import dev.dcore.io.http.Request;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Ties a handler's calls to the HTTP client that waits for them.
public final class HttpCaller {
  /// The request that this thread serves, if its calls may be dropped when the client disconnects.
  public static final ScopedValue<Request> REQUEST = ScopedValue.newInstance();

  /// Most calls end sooner, and need no watch on the socket.
  private static final long WATCH_AFTER_MILLIS = 100;

  private HttpCaller() {}

  /// Waits a moment for a call. If it takes longer, it is withdrawn as soon as the client
  /// disconnects.
  public static void attach(CompletableFuture<?> call) {
    if (!REQUEST.isBound() || !CallFuture.isHandedOut(call)) {
      return;
    }
    try {
      var _ = call.get(WATCH_AFTER_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      REQUEST
          .get()
          .onAbandoned(
              true,
              () ->
                  call.completeExceptionally(
                      new Failures.StoppedInFlight("the client has disconnected")));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException _) {
      // The caller gets the failure from the future.
    }
  }
}
