package dev.dcore.node.etcd;

import dev.dcore.kernel.etcd.EtcdError;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Limits how many requests that need much memory run at once. The others wait in order.
/// Thread-safe.
final class Turns {
  /// Enough for every controller of a Kubernetes cluster to list at once.
  private static final int WAITING_MAX = 4_096;

  private final Executor executor;

  // Guarded by this.
  private final Deque<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();
  private int free;

  Turns(int runningMax, Executor executor) {
    this.free = runningMax;
    this.executor = executor;
  }

  /// Starts the request if it need not wait, and otherwise returns null.
  <T> @Nullable CompletableFuture<T> tryRun(Supplier<CompletableFuture<T>> request) {
    synchronized (this) {
      if (free == 0) {
        return null;
      }
      free--;
    }
    return request.get().whenComplete((_, _) -> onEnd());
  }

  /// Starts the request when it is its turn.
  ///
  /// @param abandoned whether its client has gone by then. The request is skipped, so that clients
  ///   that time out and retry do not make the queue ever longer
  <T> CompletableFuture<T> run(BooleanSupplier abandoned, Supplier<CompletableFuture<T>> request) {
    CompletableFuture<Boolean> turn = new CompletableFuture<>();
    synchronized (this) {
      if (free > 0) {
        free--;
        turn.complete(true);
      } else if (waiting.size() < WAITING_MAX) {
        waiting.add(turn);
      } else {
        return EtcdCalls.failed(EtcdError.TOO_MANY_REQUESTS);
      }
    }
    return turn.thenCompose(
            _ -> abandoned.getAsBoolean() ? EtcdCalls.failed(EtcdError.TIMEOUT) : request.get())
        .whenComplete((_, _) -> onEnd());
  }

  private void onEnd() {
    CompletableFuture<Boolean> next;
    synchronized (this) {
      next = waiting.poll();
      if (next == null) {
        free++;
        return;
      }
    }
    // Not on this stack, because many requests in a row may end at once.
    executor.execute(() -> next.complete(true));
  }
}
