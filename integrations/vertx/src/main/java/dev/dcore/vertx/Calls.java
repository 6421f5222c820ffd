package dev.dcore.vertx;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the blocking calls of maps and counters on virtual threads, and completes each future on
/// its caller's context. Thread-safe.
final class Calls {
  /// Maximum number of concurrent calls, enough to fill the store's write batches. Further calls
  /// wait in a queue, which is cheaper than a thread each.
  private static final int RUNNING_MAX = 256;

  /// Maximum number of queued calls. With small entries, they take about 100 MiB.
  private static final int WAITING_MAX = 250_000;

  /// Maximum time that a call waits in the queue. While the store is down, each running call takes
  /// ten seconds to fail, so a long queue would otherwise take very long to drain.
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  private final Vertx vertx;
  private final Executor executor;
  private final Semaphore queuePermits = new Semaphore(WAITING_MAX);
  private final CallOrder order;
  private final LockHolders holders;

  interface Call<T extends @Nullable Object> {
    T run() throws DcoreException, InterruptedException;

    default void runInto(CompletableFuture<T> result) {
      try {
        result.complete(run());
      } catch (Throwable e) { // The user's deserialization code may throw anything.
        result.completeExceptionally(e);
      }
    }
  }

  Calls(Vertx vertx, Threads threads, LockHolders holders) {
    this.vertx = vertx;
    this.holders = holders;
    this.executor = threads.executor("call", RUNNING_MAX);
    this.order = new CallOrder(executor);
  }

  <T extends @Nullable Object> Future<T> run(Call<T> call) {
    return submit(call, executor::execute);
  }

  /// Runs a map call after earlier writes to its key; see [CallOrder#add].
  <T extends @Nullable Object> Future<T> runInOrder(
      StoredMap map, byte @Nullable [] key, boolean writes, Call<T> call) {
    return submit(call, task -> order.add(map.prefix(), key, writes, task));
  }

  <T extends @Nullable Object> Future<T> failed(Throwable failure) {
    return onContext(CompletableFuture.<T>failedFuture(failure));
  }

  private <T extends @Nullable Object> Future<T> submit(Call<T> call, Consumer<Runnable> queue) {
    if (!queuePermits.tryAcquire()) {
      return failed(overloaded(WAITING_MAX + " calls are waiting for the store"));
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    Future<T> future = onContext(result);
    long deadlineNanos = System.nanoTime() + WAIT_MAX.toNanos();
    Runnable task = holders.asHolder(() -> call.runInto(result), result);
    queue.accept(
        () -> {
          queuePermits.release();
          if (System.nanoTime() - deadlineNanos > 0) {
            result.completeExceptionally(overloaded("the call was queued for over a minute"));
          } else {
            task.run();
          }
        });
    return future;
  }

  private <T extends @Nullable Object> Future<T> onContext(CompletableFuture<T> result) {
    return Future.fromCompletionStage(result, context());
  }

  /// Returns the calling thread's context.
  Context context() {
    return vertx.getOrCreateContext();
  }

  private static DcoreException overloaded(String reason) {
    return new DcoreException(
        ErrorCode.OVERLOADED, reason + ": retry when earlier calls have completed");
  }
}
