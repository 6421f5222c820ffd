package dev.dcore.vertx;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the blocking calls of maps and counters on virtual threads, and completes each future on
/// its caller's context. Thread-safe.
final class Calls {
  /// Enough to fill the store's batches. Further calls wait in a queue, where they cost less.
  private static final int RUNNING_MAX = 256;

  /// About 100 MiB of small entries.
  private static final int WAITING_MAX = 250_000;

  /// Without the store, each running call takes ten seconds to fail. The queue must not multiply
  /// that.
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  private final Vertx vertx;
  private final Executor executor;
  private final Semaphore room = new Semaphore(WAITING_MAX);

  /// The calls that wait for a write to their key. Guarded by this.
  private final Map<ByteBuffer, Queue<Runnable>> behind = new HashMap<>();

  interface Call<T extends @Nullable Object> {
    T run() throws DcoreException, InterruptedException;

    default void runInto(CompletableFuture<T> result) {
      try {
        result.complete(run());
      } catch (Throwable e) { // It runs the user's deserialization.
        result.completeExceptionally(e);
      }
    }
  }

  Calls(Vertx vertx, Threads threads) {
    this.vertx = vertx;
    this.executor = threads.executor("call", RUNNING_MAX);
  }

  <T extends @Nullable Object> Future<T> run(Call<T> call) {
    return submit(call, executor::execute);
  }

  /// Runs a call after the earlier writes to its key.
  ///
  /// @param writes whether later calls wait for this one
  <T extends @Nullable Object> Future<T> runInOrder(byte[] key, boolean writes, Call<T> call) {
    return submit(call, task -> enqueue(ByteBuffer.wrap(key), writes, task));
  }

  <T extends @Nullable Object> Future<T> failed(Throwable failure) {
    return onContext(CompletableFuture.<T>failedFuture(failure));
  }

  private <T extends @Nullable Object> Future<T> submit(Call<T> call, Consumer<Runnable> queue) {
    if (!room.tryAcquire()) {
      return failed(overloaded(WAITING_MAX + " calls are waiting for the store"));
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    Future<T> future = onContext(result);
    long end = System.nanoTime() + WAIT_MAX.toNanos();
    queue.accept(
        () -> {
          room.release();
          if (System.nanoTime() - end > 0) {
            result.completeExceptionally(overloaded("the call has waited a minute behind others"));
          } else {
            call.runInto(result);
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
    return new DcoreException(ErrorCode.OVERLOADED, reason + ": wait until some have ended");
  }

  private synchronized void enqueue(ByteBuffer key, boolean writes, Runnable task) {
    Queue<Runnable> waiting = behind.get(key);
    if (waiting != null) {
      waiting.add(task);
    } else if (writes) {
      behind.put(key, new ArrayDeque<>(0));
      executor.execute(() -> runAll(key, task));
    } else {
      executor.execute(task);
    }
  }

  private void runAll(ByteBuffer key, Runnable first) {
    for (Runnable task = first; task != null; task = next(key)) {
      task.run();
    }
  }

  private synchronized @Nullable Runnable next(ByteBuffer key) {
    Queue<Runnable> waiting = behind.get(key);
    Runnable task = waiting == null ? null : waiting.poll();
    if (task == null) {
      behind.remove(key);
    }
    return task;
  }
}
