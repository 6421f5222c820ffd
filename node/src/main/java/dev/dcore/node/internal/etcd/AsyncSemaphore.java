package dev.dcore.node.internal.etcd;

import dev.dcore.kernel.internal.store.etcd.EtcdError;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An asynchronous semaphore that limits how many memory-intensive etcd requests run concurrently.
/// Other requests wait in a FIFO queue. Thread-safe.
final class AsyncSemaphore {
  /// The maximum number of waiting requests. It is enough for every controller of a Kubernetes
  /// cluster to list its objects at the same time.
  private static final int WAITING_MAX = 4_096;

  private final Executor executor;

  // Guarded by this.
  private final Deque<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();
  private int freePermits;

  AsyncSemaphore(int runningMax, Executor executor) {
    this.freePermits = runningMax;
    this.executor = executor;
  }

  /// Starts the request if a permit is free, and otherwise returns null.
  <T> @Nullable CompletableFuture<T> tryRun(Supplier<CompletableFuture<T>> request) {
    synchronized (this) {
      if (freePermits == 0) {
        return null;
      }
      freePermits--;
    }
    return request.get().whenComplete((_, _) -> releasePermit());
  }

  /// Starts the request once a permit is free.
  ///
  /// @param abandoned a check for whether the client has given up while waiting. If it has, the
  ///   request is skipped. Otherwise clients that time out and retry would keep growing the queue.
  <T> CompletableFuture<T> run(BooleanSupplier abandoned, Supplier<CompletableFuture<T>> request) {
    CompletableFuture<Boolean> permit = new CompletableFuture<>();
    synchronized (this) {
      if (freePermits > 0) {
        freePermits--;
        permit.complete(true);
      } else if (waiting.size() < WAITING_MAX) {
        waiting.add(permit);
      } else {
        return EtcdCalls.failed(EtcdError.TOO_MANY_REQUESTS);
      }
    }
    return permit
        .thenCompose(
            _ -> abandoned.getAsBoolean() ? EtcdCalls.failed(EtcdError.TIMEOUT) : request.get())
        .whenComplete((_, _) -> releasePermit());
  }

  private void releasePermit() {
    CompletableFuture<Boolean> next;
    synchronized (this) {
      next = waiting.poll();
      if (next == null) {
        freePermits++;
        return;
      }
    }
    // Start the next request on the executor. Starting it inline could overflow the stack if many
    // requests in a row complete immediately.
    executor.execute(() -> next.complete(true));
  }
}
